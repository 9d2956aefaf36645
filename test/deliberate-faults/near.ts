/** Faults in the confirmation of a fix near its trace. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/check/near.ci.test.ts";

export const nearFaults: readonly CaughtByTest[] = [
  {
    what: "a fix was confirmed in a model without a node of the trace",
    file: "src/job/saved/renamed.ts",
    right: "if (node !== undefined) return",
    wrong: "if (false) return",
    test,
    name: "a model without a node",
  },
  {
    what: "a fix was confirmed without the fault budget of the trace",
    file: "src/check/near.ts",
    right: "result.near?.missing === undefined ||",
    wrong: "true ||",
    test,
    name: "a lost fault budget",
  },
  {
    what: "the runs near a trace did not follow it",
    file: "src/random/simulate/guided/campaign.ts",
    right: "this.near = options.near;",
    wrong: "this.near = undefined;",
    test,
    name: "only the trace leads to",
  },
  {
    what: "a replay gave up at a step that was no longer possible",
    file: "src/job/saved/replay.ts",
    right: 'replayed.outcome === "fixed" || replayed.undecided',
    wrong: "true || replayed.undecided",
    test,
    name: "still fails after",
  },
  {
    what: "a scenario took the loss of a message for its delivery",
    file: "src/modelling/trace/scenario.ts",
    right: "!MESSAGE_FAULT.test(text.slice(words.length))",
    wrong: "true",
    test,
    name: "a scenario does not deliver",
  },
];
