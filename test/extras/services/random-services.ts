/** Generates random services, whose flows run a few operations on local memory and on shared servers. */
import * as fc from "fast-check";
import { actorSystem, bag, type System } from "synod";
import { defineProcess, later, load, type Scope } from "synod/services";
import type * as Flows from "./loaded/random-services.ts";
import { type Memory, type Op, type Plan, served } from "./plain-calls.ts";

const { runOperations } = load<typeof Flows>(new URL("./loaded/random-services.ts", import.meta.url));

const SERVERS = 2;

const target = { to: fc.nat(SERVERS - 1), does: fc.constantFrom("add", "swap", "take") };

const ops: fc.Arbitrary<Op> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      kind: fc.constant("call" as const),
      ...target,
      isWithin: fc.boolean(),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constant("all" as const),
      calls: fc.array(fc.record(target), { minLength: 2, maxLength: 3 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constant("here" as const), does: fc.constantFrom("read", "write", "count") }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: "skip" as const }) },
);

const flow = fc.record({
  isLoop: fc.boolean(),
  isDurable: fc.boolean(),
  ops: fc.array(ops, { minLength: 1, maxLength: 4 }),
});

export const plans: fc.Arbitrary<Plan> = fc.noBias(
  fc.record({
    servers: fc.constant(SERVERS),
    callers: fc.array(
      fc.record({
        isDurable: fc.boolean(),
        // Loops start first.
        flows: fc
          .array(flow, { minLength: 1, maxLength: 2 })
          .map((flows) => flows.toSorted((one, other) => Number(other.isLoop) - Number(one.isLoop))),
      }),
      { minLength: 1, maxLength: 2 },
    ),
    crashes: fc.nat(1),
    timeouts: fc.nat(1),
  }),
);

interface Local {
  memory: number;
}

const handler =
  (does: string) =>
  (self: Local, { value }: { value: number }) => {
    const [memory, answer] = served(self.memory, does, value) ?? [];
    if (memory === undefined) return later;
    self.memory = memory;
    return answer as number;
  };

const server = defineProcess({
  name: "server",
  initial: (): Local => ({ memory: 1 }),
  on: { add: handler("add"), swap: handler("swap"), take: handler("take") },
});

const codeOf = (ops: readonly Op[]) => (scope: Scope<Local>) => runOperations(scope, ops);

/** Builds the Synod system for a plan. */
export function systemOf({ servers, callers, crashes, timeouts }: Plan): System<Memory> {
  const nodes = callers.map(({ isDurable, flows }) => {
    const named = flows.map((each, number) => [`flow ${number}`, each] as const);
    const codes = (isLoop: boolean) =>
      Object.fromEntries(named.flatMap(([name, each]) => (each.isLoop === isLoop ? [[name, codeOf(each.ops)]] : [])));
    const durable = named.filter(([, each]) => each.isDurable).map(([name]) => name);
    return defineProcess({
      name: "caller",
      initial: (): Local => ({ memory: 0 }),
      loops: codes(true),
      once: codes(false),
      durable: [...(isDurable ? ["memory"] : []), ...durable],
    });
  });
  const system = actorSystem({
    nodes: { server: Array.from({ length: servers }, () => server), caller: nodes },
    network: bag({ noop: "leave" }),
    faults: { restart: crashes, timeout: timeouts },
  });
  const memories = (members: readonly Local[]) => members.map(({ memory }) => memory);
  const seen = (view: ReturnType<typeof system.state>): Memory => ({
    get servers() {
      return memories(view.nodes.server);
    },
    get callers() {
      return memories(view.nodes.caller);
    },
  });
  const viewed = (each: typeof system): System<Memory> => ({
    ...each,
    fresh: (care) => viewed(each.fresh(care)),
    state: (read) => seen(each.state(read)),
  });
  return viewed(system);
}
