// A message that its receiver ignores is gone, unless the model says that the receiver defers it.
import {
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  endsOnlyWhen,
  eventually,
  type Network,
  possible,
  recovers,
  sentBetween,
  simulate,
  step,
} from "synod";
import { describe, expect, test } from "vitest";
import type { Loose } from "../search/analysis/tally.ts";
import { modelOf } from "../support/model-of.ts";

const client = defineNode<{ isDone: boolean }, Loose>({
  name: "client",
  initial: () => ({ isDone: false }),
  start(_, { send }) {
    send("worker 0", { type: "configure" });
    send("worker 0", { type: "job" });
  },
  on: { result: (self) => void Object.assign(self, { isDone: true }) },
});

/** It drops a job that overtakes its configuration. */
const worker = defineNode<{ isReady: boolean; jobs: number }, Loose>({
  name: "worker",
  initial: () => ({ isReady: false, jobs: 0 }),
  on: {
    configure: (self) => void Object.assign(self, { isReady: true }),
    job(self, _, { from, send }) {
      if (!self.isReady) return;
      self.jobs++;
      send(from, { type: "result" });
    },
  },
});

const jobsOn = (network: Network, property: Loose) =>
  modelOf<Loose>(actorSystem({ nodes: { client: [client], worker: [worker] }, network }), property);

const isDone = ({ nodes }: Loose) => nodes.client[0].isDone;
const atMostOnce = always<Loose>("at-most-once", ({ nodes }) => nodes.worker[0].jobs <= 1);
/** It reads the network only after the step in which the job could have been dropped. */
const jobIsNotLost = always<Loose>("job-is-not-lost", ({ nodes, network }) => {
  const [{ isReady, jobs }] = nodes.worker;
  return !isReady || jobs + network.ofType("job").length === 1;
});

const PROGRESS: [string, Loose][] = [
  ["recovers", recovers("done", isDone)],
  ["possible", possible("done", isDone)],
  ["eventually", eventually("done", isDone)],
  ["endsOnlyWhen", endsOnlyWhen("done", isDone)],
];
const READING: [string, Loose][] = [
  ["an invariant that reads the type", jobIsNotLost],
  [
    "an invariant that reads all messages",
    always<Loose>("busy", (state) => isDone(state) || state.network.all().length > 0),
  ],
  [
    "a step property that reads deliveries",
    step<Loose>("handled", (before, after) => {
      const delivered = sentBetween(after.network, before.network, "job").length;
      return after.nodes.worker[0].jobs === before.nodes.worker[0].jobs + delivered;
    }),
  ],
];
const everyStepCounts = step<Loose>(
  "every-step-counts",
  ({ nodes: old }, { nodes }) =>
    JSON.stringify([nodes.client, nodes.worker]) !== JSON.stringify([old.client, old.worker]),
);

describe.each([undefined, "explicit", "diagrams"] as const)("on bag(), with the engine %s", (engine) => {
  const options = engine === undefined ? {} : { engine };

  test.each([...PROGRESS, ...READING, ["a step property that reads no message", everyStepCounts]])(
    "a dropped message violates %s",
    async (_, property) => {
      expect((await check(jobsOn(bag(), property), options)).verdict).toBe("violated");
    },
  );

  test("a search skips the ignored deliveries that no property can see", async () => {
    const readsResults = always<Loose>("one-result", ({ network }) => network.ofType("result").length <= 1);
    for (const property of [atMostOnce, readsResults]) {
      expect(await check(jobsOn(bag(), property), options)).toMatchObject({ verdict: "held", distinct: 4 });
      expect(await check(jobsOn(bag({ noop: "consume" }), property), options)).toMatchObject({ distinct: 6 });
    }
  });
});

test("random runs drop an ignored message", async () => {
  expect((await simulate(jobsOn(bag(), jobIsNotLost), { seed: 1, runs: 20 })).verdict).toBe("violated");
});

test("a search skips nothing on a custom network", async () => {
  const network = bag();
  const custom: Network = { ...network, with: (inbox, sent) => network.with(inbox, sent) };
  expect(await check(jobsOn(custom, atMostOnce))).toMatchObject({ verdict: "held", distinct: 6 });
});

describe('with noop: "leave"', () => {
  const leave = bag({ noop: "leave" });
  const inDoubt = { verdict: "inconclusive", namedWarnings: [{ name: "deferred-message" }] };

  test.each([...PROGRESS, ...READING])("%s has no verdict until the model accepts that", async (_, property) => {
    const model = jobsOn(leave, property);
    expect(await check(model)).toMatchObject(inDoubt);
    expect((await check({ ...model, acceptWarnings: { "deferred-message": "it queues jobs" } })).verdict).toBe("held");
  });

  test.each([jobIsNotLost, recovers("done", isDone)])("random runs have no verdict on $name", async (property) => {
    expect(await simulate(jobsOn(leave, property), { seed: 1, runs: 20 })).toMatchObject(inDoubt);
  });

  test("a step property that an ignored delivery would violate has no verdict", async () => {
    expect(await check(jobsOn(leave, everyStepCounts))).toMatchObject(inDoubt);
  });

  test("a custom network has no verdict", async () => {
    const custom: Network = { ...leave, with: (inbox, sent) => leave.with(inbox, sent) };
    expect(await check(jobsOn(custom, atMostOnce))).toMatchObject(inDoubt);
  });

  test("a property that reads only other types of message holds", async () => {
    const property = always<Loose>("one-result", ({ network }) => network.ofType("result").length <= 1);
    expect(await check(jobsOn(leave, property))).toMatchObject({ verdict: "held", warnings: [] });
  });

  test("progress holds if no message is ignored", async () => {
    const eager = {
      ...worker,
      initial: () => ({ isReady: true, jobs: 0 }),
      on: { ...worker.on, configure: () => ({ isReady: true, jobs: -1 }) },
    };
    const system = actorSystem({ nodes: { client: [client], worker: [eager] }, network: leave });
    expect(await check(modelOf<Loose>(system, eventually("done", isDone)))).toMatchObject({ verdict: "held" });
  });
});
