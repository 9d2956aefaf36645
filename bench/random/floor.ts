/**
 * The least that a random step of the large replicated log can cost with Immer: a loop that picks a message or a timer
 * and runs that one reducer. It has no properties, observers or faults, and an ignored message counts as a step. It
 * runs for the given number of seconds and prints the number of steps.
 */
import { enableMapSet, Immer } from "immer";
import type { Address, Message } from "synod";
import { client } from "../../models/replicated-log/client.ts";
import { server, soundRules } from "../../models/replicated-log/server.ts";
import { list } from "../../models/replicated-log/values.ts";
import type { AnyNode } from "../../src/define/nodes/actors.ts";
import type { Delivery } from "../../src/define/nodes/node.ts";
import { Random } from "../../src/simulate/random.ts";
import { LARGE } from "./large.ts";

enableMapSet();
const immer = new Immer({ autoFreeze: false });
const random = new Random(1);
const MOST_STEPS = 200;
/** While messages are in flight, one step in so many is a timeout. */
const TIMEOUTS = 30;

const definitions: Record<string, AnyNode> = {
  server: server({ servers: LARGE.servers, window: 9, outstanding: 1, program: list, rules: soundRules }),
  client: client({
    outstanding: 1,
    commandOf: (index, number) => (number <= LARGE.requests ? `${index}.${number}` : undefined),
  }),
};
const nodes = Object.entries({ server: LARGE.servers, client: LARGE.clients }).flatMap(([role, length]) =>
  Array.from({ length }, (_, index) => ({
    role,
    index,
    self: `${role} ${index}` as Address,
    definition: definitions[role] as AnyNode,
  })),
);
type Node = (typeof nodes)[number];
const byAddress = new Map(nodes.map((node) => [node.self, node]));

/** Makes one run and returns its number of steps. */
function run(): number {
  const states = new Map<Node, object>(nodes.map((node) => [node, node.definition.initial(node.index)]));
  const inFlight: { from: Address; to: Address; message: Message }[] = [];

  function react(node: Node, from: Address, reducer?: (draft: object, context: Delivery) => unknown): void {
    const { self, index, definition } = node;
    const own: Message[] = [];
    const send = (to: Address, message: Message) => {
      if (to === self) own.push(message);
      // A message may hold parts of a draft.
      else inFlight.push({ from: self, to, message: JSON.parse(JSON.stringify(message)) });
    };
    const broadcast = (role: string, message: Message) => {
      for (const other of nodes) if (other.role === role && other !== node) send(other.self, message);
    };
    const context = { from, self, index, send, broadcast, record() {}, reached() {}, warn() {} };
    const recipe = (draft: object) => {
      reducer?.(draft, context);
      for (const message of own) definition.on[message.type]?.(draft, message, { ...context, from: self });
    };
    states.set(node, immer.produce(states.get(node) as object, recipe));
  }

  for (const node of nodes) react(node, node.self, node.definition.start);
  let steps = 0;
  for (let { timeouts } = LARGE; (inFlight.length > 0 || timeouts > 0) && steps < MOST_STEPS; steps++) {
    if (timeouts > 0 && (inFlight.length === 0 || random.oneIn(TIMEOUTS))) {
      timeouts--;
      const node = nodes[random.below(nodes.length)] as Node;
      const [timer] = Object.values(node.definition.timers ?? {});
      if (timer?.enabled?.(states.get(node), node.index)) react(node, node.self, timer.run);
      continue;
    }
    for (const { from, to, message } of inFlight.splice(random.below(inFlight.length), 1)) {
      const node = byAddress.get(to) as Node;
      react(node, from, (draft, context) => node.definition.on[message.type]?.(draft, message, context));
    }
  }
  return steps;
}

const end = Date.now() + 1000 * Number(process.argv[2]);
let steps = 0;
while (Date.now() < end) steps += run();
console.log(steps);
