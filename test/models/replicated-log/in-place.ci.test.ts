// The replicated log servers also run outside the checker, where they mutate their state in place. A random run must
// reach the same states either way.
import * as fc from "fast-check";
import { type Address, actorSystem, bag, type Event, extendNode, type Message, type MessageContext } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { catchingUp } from "../../../models/paxos/catching-up.ts";
import { client } from "../../../models/replicated-log/client.ts";
import { snapshotRules, snapshots } from "../../../models/replicated-log/extensions/snapshots.ts";
import { server, soundRules } from "../../../models/replicated-log/server.ts";
import type { AnyNodeDefinition } from "../../../src/modelling/actors/actors.ts";

const program = { initial: 0, apply: (state: unknown) => ({ state: Number(state) + 1, reply: String(state) }) };
const plain = server({ servers: 3, window: 3, outstanding: 2, program, rules: soundRules });
const one = extendNode(extendNode(plain, catchingUp), snapshots(2, snapshotRules, plain.on));
const asking = client({ outstanding: 2, commandOf: (_, number) => (number > 3 ? undefined : "count") });
const servers: readonly Address[] = ["server 0", "server 1", "server 2"];

const system = actorSystem({
  nodes: { server: [one, one, one], client: [asking, asking] },
  network: bag({ noop: "leave" }),
  faults: { timeout: 6, restart: { times: 2, only: servers }, loss: 2, duplication: 2 },
});

/** Applies an event to a server and returns its state, which is the same object unless the server crashed. */
function happens(before: object, index: number, event: Event | { readonly kind: "start" }): object {
  const node: AnyNodeDefinition = one;
  const self = servers[index] ?? "server 0";
  const own: Message[] = [];
  const context = {
    self,
    index,
    from: self,
    broadcast() {},
    record() {},
    reached() {},
    send: (to: Address, message: Message) => void (to === self && own.push(message)),
  } as unknown as MessageContext<Message>;
  let state = before;
  if (event.kind === "start") void node.start?.(state, context);
  if (event.kind === "deliver") node.on[event.message.type]?.(state, event.message, { ...context, from: event.from });
  if (event.kind === "timeout") node.timers?.[event.timer]?.run(state, context);
  if (event.kind === "act") node.actions?.[event.action]?.run(state, context);
  if (event.kind === "restart") {
    const kept = Object.entries(state).filter(([field]) => node.durable?.includes(field));
    state = { ...node.initial(index), ...Object.fromEntries(kept) };
    void node.restart?.(state, context);
  }
  // Messages to self are handled immediately.
  for (const message of own) node.on[message.type]?.(state, message, context);
  return state;
}

test("a server that mutates its state in place reaches the same states as in the checker", async () => {
  const run = fc.property(schedules(system, { depth: 100 }), ({ events, states }) => {
    const hosted = servers.map((_, index) => happens(one.initial(index), index, { kind: "start" }));
    for (const event of events) {
      const index = "node" in event ? servers.indexOf(event.node) : -1;
      const state = hosted[index];
      if (state !== undefined) hosted[index] = happens(state, index, event);
    }
    expect(hosted).toEqual(states.at(-1)?.nodes.server.map((each) => ({ ...each })));
  });
  await fc.assert(run, { numRuns: 2, seed: 1 });
});
