/** Models and runs for the tests of the simulator. */
import { actorSystem, always, bag, defineNode, fifo, violation } from "synod";
import { modelOf } from "../../../support/model-of.ts";

export type Peer = { log: number[]; copy: number[]; seen: Map<number, { times: number }>; mark?: number | undefined };
export type Log = { type: "log"; log: number[] };
export type View = { nodes: { peer: readonly Peer[] } };

/** Its handlers have the habits that go wrong on mutable objects, unless those are copied. */
export function peers({ network = bag({ noop: "leave" }), onLog = (_: Peer) => {}, timeouts = 9 } = {}) {
  const peer = defineNode<Peer, Log, { length: number }>({
    name: "peer",
    initial: () => ({ log: [], copy: [], seen: new Map() }),
    durable: ["log"],
    timers: {
      append: {
        run(self, { broadcast, index }) {
          self.log.push(index);
          broadcast("peer", { type: "log", log: self.log });
        },
      },
    },
    actions: {
      alias: { run: (self) => void Object.assign(self, { copy: self.log, mark: undefined }) },
    },
    on: {
      log(self, { log }, { record, choose }) {
        onLog(self);
        if (log.length < self.log.length) return;
        const seen = self.seen.get(log.length);
        if (seen === undefined) self.seen.set(log.length, { times: 1 });
        else seen.times++;
        self.log = log;
        if (log.length === 2) self.mark = choose([1, 2]);
        record({ length: log.length });
      },
    },
  });
  const lengths = {
    initial: new Set<object>(),
    observe: (old: Set<object>, event: object) => new Set([...old, event]),
  };
  const faults = { timeout: timeouts, restart: 2, ...(network.kind !== "set" && { loss: 2, duplication: 2 }) };
  return actorSystem({ nodes: { peer: [peer, peer, peer] }, network, faults, observers: { lengths } });
}

export const shorterThan = (limit: number) =>
  always<View>("short", ({ nodes }) =>
    nodes.peer.some(({ log }) => log.length >= limit) ? violation("long") : undefined,
  );
export const large = (onLog?: (self: Peer) => void) =>
  modelOf(peers({ timeouts: 60, ...(onLog && { onLog }) }), shorterThan(99));

/** Its invariant fails once in a while, but only on the simulator's live states, which are not frozen. */
export function overflowing(timeouts = 60) {
  let calls = 0;
  const isLive = ({ nodes }: View) => !Object.isFrozen(nodes);
  // The intervals grow, so that a repeated run never fails in the same step.
  const flaky = always<View>("short", (state) =>
    isLive(state) && Number.isInteger(Math.sqrt(++calls)) ? violation("long") : undefined,
  );
  return modelOf(peers({ timeouts }), flaky);
}

/** It announces each write before or after it has synced it, and a peer keeps the highest announcement. */
export function writers(
  unsynced: "prefix" | "subset",
  order: "early" | "late" = "late",
  crash: { disconnects?: true } = { disconnects: true },
) {
  const writer = defineNode<{ log: number[]; count: number; heard: number }, { type: "wrote"; count: number }>({
    name: "writer",
    initial: () => ({ log: [], count: 0, heard: 0 }),
    durable: ["log", "count"],
    unsynced,
    timers: {
      write: {
        run(self, { broadcast, sync, choose }) {
          self.log.push(choose([1, 2]));
          const message = { type: "wrote", count: ++self.count } as const;
          if (order === "early") broadcast("writer", message);
          sync();
          if (order === "late") broadcast("writer", message);
          self.log.push(0);
        },
      },
    },
    on: { wrote: (self, { count }) => ({ ...self, heard: Math.max(self.heard, count) }) },
  });
  const faults = { timeout: 60, restart: { times: 4, ...crash }, loss: 2, duplication: 2 };
  const system = actorSystem({ nodes: { writer: [writer, writer] }, network: fifo(), faults });
  const kept = always<ReturnType<typeof system.state>>("kept", ({ nodes: { writer } }) =>
    (writer[0]?.heard ?? 0) > (writer[1]?.count ?? 0) ? violation("an announced write is gone") : undefined,
  );
  return modelOf(system, kept);
}
