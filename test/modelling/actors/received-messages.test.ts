// A handler gets its own copy of a message, as it would from a transport.

import { actorSystem, always, bag, check, defineNode, simulate, violation } from "synod";
import { describe, expect, test } from "vitest";

interface Job {
  tags: string[];
  seen: Set<string>;
  bytes: Uint8Array;
}
type Submit = { type: "submit"; job: Job };
type Worker = { jobs: Job[] };
type Handle = (self: Worker, job: Job) => void;

// The bytes are a view, so that the audit repeats the handler with that layout too.
const createJob = (): Job => ({ tags: ["b", "a"], seen: new Set(), bytes: new Uint8Array(4).subarray(1, 2) });

const createWorker = (handle: Handle) =>
  defineNode<Worker, Submit>({
    name: "worker",
    initial: () => ({ jobs: [] }),
    toSelf: "at once",
    start(_, { index, multicast }) {
      if (index === 0) multicast(["worker 0", "worker 1", "worker 2"], { type: "submit", job: createJob() });
    },
    on: { submit: (self, { job }) => handle(self, job) },
  });

/** Returns a model in which three workers receive one job, and may store it only with these tags. */
function createModel(handle: Handle, tags: string) {
  const worker = createWorker(handle);
  const hasTags = always<{ nodes: { worker: readonly Worker[] } }>("has-tags", ({ nodes }) =>
    nodes.worker.every(({ jobs }) => jobs.every((job) => job.tags.join("") === tags)) ? undefined : violation("tags"),
  );
  const system = actorSystem({ nodes: { worker: [worker, worker, worker] }, network: bag({ noop: "consume" }) });
  return { name: "jobs", parameters: {}, system, properties: [hasTags] };
}

const changeAndStore: Handle = (self, job) => {
  job.tags.sort().push(`${job.seen.size}${job.bytes[0]}`);
  job.seen.add("me");
  job.bytes.fill(1);
  self.jobs.push(job);
  self.jobs.at(-1)?.tags.push("!");
};

describe.each<[string, string, (model: ReturnType<typeof createModel>) => Promise<unknown>]>([
  ["the explicit search", "held", (model) => check(model, { engine: "explicit" })],
  ["diagrams", "held", (model) => check(model, { engine: "diagrams" })],
  ["random runs", "no-failure", (model) => simulate(model, { runs: 3, seed: 1 })],
])("in %s, a handler may change its message", (_, verdict, examine) => {
  test("before and after storing it, and no other receiver sees that", async () => {
    expect(await examine(createModel(changeAndStore, "ab00!"))).toMatchObject({ verdict, warnings: [] });
  });

  test("inside a catch-all", async () => {
    const careless: Handle = (self, job) => {
      try {
        job.tags.pop();
      } catch {
        // Real code would log the error.
      }
      self.jobs.push(job);
    };
    expect(await examine(createModel(careless, "ba"))).toMatchObject({ verdict: "violated" });
  });
});
