// A `sampled` observer of messages also follows some simulated runs that are not careful.
import { actorSystem, always, bag, defineNode, fifo, type Observer, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { compareSimulated } from "../../../differential/simulated-runs.ts";
import { modelOf } from "../../../support/model-of.ts";

type Note = { type: "note"; count: number };

/** It ignores every other note. */
const peer = defineNode<{ count: number }, Note, number>({
  name: "peer",
  initial: () => ({ count: 0 }),
  durable: ["count"],
  actions: {
    tell: { enabled: ({ count }) => count < 200, run: (self, io) => io.broadcast("peer", noteOf(++self.count)) },
  },
  on: {
    note(_, { count }, { record, send, from }) {
      if (count % 2 === 1) return;
      record(count);
      send(from, noteOf(1));
    },
  },
});

const noteOf = (count: number): Note => ({ type: "note", count });

const systemWith = <Seen>(seen: Observer<Seen, number>, network = fifo()) =>
  actorSystem({ nodes: { peer: [peer, peer] }, network, faults: { restart: 2 }, observers: { seen } });

test("it sees steps that come after the careful ones", async () => {
  const system = systemWith<number>({
    initial: 0,
    sampled: true,
    observe: (seen) => seen,
    observeMessage: (seen) => seen + 1,
  });
  const isLow = always<{ observed: { seen: number } }>("low", ({ observed }) =>
    observed.seen > 500 ? violation("too many messages") : undefined,
  );
  const lemma = { ...isLow, role: "auxiliary" as const };
  const { verdict, inPlace } = await simulate(modelOf(system, lemma), { seed: 1, runs: 1, strategy: "in-place" });
  // A run that is repeated with every check would show the violation too, but few are.
  expect([verdict, inPlace?.repeated ?? 0]).toEqual(["violated", 0]);
});

test.each([fifo(), bag({ noop: "leave" })])("it sees what it would see on the walk, on a $kind", (network) => {
  const diary: Observer<readonly string[], number> = {
    initial: [],
    sampled: true,
    observe: (seen, count, node) => [...seen, `${node} records ${count}`],
    observeMessage: (seen, { kind, from, to }) => [...seen, `${kind} from ${from} to ${to}`],
    observeCrash: (seen, _, node) => [...seen, `${node} crashes`],
  };
  compareSimulated({ system: systemWith(diary, network), properties: [] }, 1);
});
