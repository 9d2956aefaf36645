// A job queue with visibility timeouts. A job that is handed out stays hidden for a while, and its worker extends
// that time with heartbeats. Jobs run at least once, and never on two workers at the same time.
import type { HandlerContext, Observer } from "synod";
import { actorSystem, always, bag, choice, defineModel, defineNode, integer, recovers, violation } from "synod";

const BUGS = ["none", "renews-from-reply", "trusts-timer", "reuses-ids", "releases-any", "extends-visible"] as const;
type Bug = (typeof BUGS)[number];

const VISIBILITY = 1000;
/** The worker's view of the visibility timeout, which allows for a drift of up to 5%. */
const LEASE = 900;
const HEARTBEAT = 400;
const WORK = 300;

/** One delivery of a job. */
type Receipt = { readonly job: number; readonly delivery: number };
type Message =
  | { type: "receive"; id: number }
  | { type: "extend"; id: number; receipt: Receipt }
  | { type: "granted"; id: number; receipt: Receipt }
  | { type: "release"; receipt: Receipt }
  | { type: "remove"; receipt: Receipt };
type Event = { type: "worked"; receipt: Receipt; isLast: boolean };
type Context = HandlerContext<Message, Event>;

type Queue = { jobs: { status: "visible" | "hidden" | "removed"; delivery: number }[] };
type Clock = "tick" | "tock";
interface Worker {
  /** The id of the latest request. */
  id: number;
  /** A lease counts from its request, so one clock times the open request, and the other the lease that is held. */
  asking: Clock | null;
  holding: Clock | null;
  task: { receipt: Receipt; left: number } | null;
  failures: number;
}

const countTo = (length: number) => Array.from({ length }, (_, at) => at);

const defineVisibility = (job: number) => ({
  after: VISIBILITY,
  enabled: ({ jobs }: Queue) => jobs[job].status === "hidden",
  run({ jobs }: Queue) {
    jobs[job].status = "visible";
  },
});

const defineQueue = (jobs: number, bug: Bug) =>
  defineNode<Queue, Message>({
    name: "queue",
    initial: () => ({ jobs: countTo(jobs).map(() => ({ status: "visible", delivery: 0 })) }),
    durable: ["jobs"],
    timers: Object.fromEntries(countTo(jobs).map((job) => [`reveal${job}`, defineVisibility(job)])),
    on: {
      receive(self, { id }, { from, send }) {
        const job = self.jobs.findIndex(({ status }) => status === "visible");
        if (job < 0) return;
        const delivery = self.jobs[job].delivery + 1;
        self.jobs[job] = { status: "hidden", delivery };
        send(from, { type: "granted", id, receipt: { job, delivery } });
      },
      extend(self, { id, receipt }, { from, resetTimer, send }) {
        const { status, delivery } = self.jobs[receipt.job];
        if (delivery !== receipt.delivery || status === "removed") return;
        // Mistake: the newest receipt is taken as proof that the job is still hidden.
        if (status === "visible" && bug !== "extends-visible") return;
        if (status === "hidden") resetTimer(`reveal${receipt.job}`);
        send(from, { type: "granted", id, receipt });
      },
      release(self, { receipt }) {
        const job = self.jobs[receipt.job];
        // Mistake: like a removal, a release is accepted with any receipt of the job.
        const isCurrent = job.delivery === receipt.delivery || bug === "releases-any";
        if (job.status === "hidden" && isCurrent) job.status = "visible";
      },
      remove(self, { receipt }) {
        self.jobs[receipt.job].status = "removed";
      },
    },
  });

function dropTask(self: Worker) {
  self.task = null;
  self.holding = null;
  self.asking = null;
}

function askQueue(self: Worker, { resetTimer, send }: Context) {
  const id = ++self.id;
  self.asking = self.holding === "tick" ? "tock" : "tick";
  resetTimer(self.asking);
  send("queue 0", self.task === null ? { type: "receive", id } : { type: "extend", id, receipt: self.task.receipt });
}

const defineClock = (clock: Clock) => ({
  after: LEASE,
  enabled: ({ asking, holding }: Worker) => asking === clock || holding === clock,
  run(self: Worker) {
    if (self.holding === clock) dropTask(self);
    else self.asking = null;
  },
});

type Limits = Readonly<Record<"steps" | "requests" | "failures", number>>;

const defineWorker = ({ steps, requests, failures }: Limits, bug: Bug) =>
  defineNode<Worker, Message, Event>({
    name: "worker",
    initial: () => ({ id: 0, asking: null, holding: null, task: null, failures: 0 }),
    // Mistake: request ids are kept in memory, and start again after a crash.
    durable: bug === "reuses-ids" ? ["failures"] : ["id", "failures"],
    actions: {
      fail: {
        enabled: (self) => self.task !== null && self.failures < failures,
        run(self, { send }) {
          if (self.task !== null) send("queue 0", { type: "release", receipt: self.task.receipt });
          self.failures += 1;
          dropTask(self);
        },
      },
    },
    timers: {
      tick: defineClock("tick"),
      tock: defineClock("tock"),
      heartbeat: { after: HEARTBEAT, enabled: ({ id }) => id < requests, run: askQueue },
      work: {
        after: WORK,
        enabled: ({ task }) => task !== null,
        run(self, { expired, record, send }) {
          const { task, holding } = self;
          if (task === null || holding === null) return;
          // Mistake: the worker relies on the lease's callback to cancel the task, and does not read the clock.
          if (bug !== "trusts-timer" && expired(holding)) return dropTask(self);
          task.left -= 1;
          record({ type: "worked", receipt: task.receipt, isLast: task.left === 0 });
          if (task.left > 0) return;
          send("queue 0", { type: "remove", receipt: task.receipt });
          dropTask(self);
        },
      },
    },
    on: {
      granted(self, { id, receipt }, { resetTimer }) {
        if (id !== self.id || self.asking === null) return;
        // Mistake: an extension is counted from the arrival of its confirmation.
        if (bug === "renews-from-reply" && self.task !== null) resetTimer(self.asking);
        self.task ??= { receipt, left: steps };
        self.holding = self.asking;
        self.asking = null;
      },
    },
  });

/** For each job: the newest delivery that has been worked on, whether an older one went on, and whether one ended. */
type History = readonly { readonly newest: number; readonly overlaps: boolean; readonly isDone: boolean }[];

const observeWork = (jobs: number): Observer<History, Event> => ({
  initial: countTo(jobs).map(() => ({ newest: 0, overlaps: false, isDone: false })),
  observe(seen, { receipt: { job, delivery }, isLast }) {
    const { newest, overlaps, isDone } = seen[job];
    return seen.with(job, {
      newest: Math.max(newest, delivery),
      overlaps: overlaps || delivery < newest,
      isDone: isDone || isLast,
    });
  },
});

interface State {
  readonly nodes: { readonly queue: readonly Queue[] };
  readonly observed: { readonly history: History };
}

const noOverlap = always<State>("executions-do-not-overlap", ({ observed }) => {
  const job = observed.history.findIndex(({ overlaps }) => overlaps);
  return job < 0 ? undefined : violation(`a worker went on with job ${job} after its successor had begun`);
});

const noLoss = always<State>("removed-jobs-are-done", ({ nodes, observed }) => {
  const job = nodes.queue[0].jobs.findIndex(({ status }, at) => status === "removed" && !observed.history[at].isDone);
  return job < 0 ? undefined : violation(`job ${job} is removed, but nobody has finished it`);
});

const isEmpty = ({ nodes }: State) => nodes.queue[0].jobs.every(({ status }) => status === "removed");
const drains = recovers<State>("the-queue-drains", isEmpty, { simulateOnly: true, within: 60 });

export default defineModel({
  name: "jobs",
  about: "a job queue with visibility timeouts and heartbeats",
  parameters: {
    workers: integer({ default: 2, min: 1, about: "the number of workers" }),
    jobs: integer({ default: 1, min: 1, about: "the number of jobs" }),
    steps: integer({ default: 2, min: 1, about: "the steps of work in a job" }),
    requests: integer({ default: 2, min: 1, about: "the requests that a worker may send" }),
    failures: integer({ default: 1, about: "how often a worker may give a job back" }),
    drift: integer({ default: 2, max: 5, about: "the drift of the clocks, in per cent" }),
    pauses: integer({ default: 0, about: "the number of pauses" }),
    losses: integer({ default: 0, about: "the number of lost messages" }),
    duplicates: integer({ default: 0, about: "the number of duplicated messages" }),
    restarts: integer({ default: 0, about: "the number of crashes" }),
    bug: choice({ default: "none", of: BUGS, about: "a mistake" }),
  },
  configurations: [
    { name: "", about: "two workers and one job" },
    {
      name: "drawn",
      about: "random sizes and faults",
      runs: 20,
      set: { requests: 100_000 },
      draw: {
        workers: { min: 2, max: 4 },
        jobs: { min: 1, max: 5 },
        steps: { min: 1, max: 10 },
        failures: { min: 0, max: 3 },
        drift: { min: 0, max: 5 },
        pauses: { min: 0, max: 4 },
        losses: { min: 0, max: 10 },
        duplicates: { min: 0, max: 6 },
        restarts: { min: 0, max: 4 },
      },
    },
  ],
  build: ({ workers, jobs, steps, requests, failures, drift, pauses, losses, duplicates, restarts, bug }) => ({
    system: actorSystem({
      nodes: {
        queue: [defineQueue(jobs, bug)],
        worker: countTo(workers).map(() => defineWorker({ steps, requests, failures }, bug)),
      },
      network: bag(),
      time: { drift: drift / 100 },
      faults: { pause: { times: pauses, atMost: 3000 }, loss: losses, duplication: duplicates, restart: restarts },
      observers: { history: observeWork(jobs) },
    }),
    properties: [noOverlap, noLoss, drains],
  }),
});
