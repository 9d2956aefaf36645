/**
 * The TLA+ module TCommit (Gray and Lamport, "Consensus on Transaction Commit"), which says what a commit protocol must
 * do. There are no messages: a resource manager (RM) sees the state of all the others. Two-phase commit implements it.
 */
import { type Action, always, defineModel, integer, sometimes, transitionSystem, violation } from "synod";

type RmState = "working" | "prepared" | "committed" | "aborted";

export interface TransactionCommitView {
  /** Indexed by RM. */
  readonly rmState: readonly RmState[];
}

const canCommit = (all: readonly RmState[]) => all.every((each) => each === "prepared" || each === "committed");
const notCommitted = (all: readonly RmState[]) => !all.includes("committed");

function prepare(rm: number): Action<TransactionCommitView> {
  return {
    name: "Prepare",
    args: { rm },
    reads: ["rmState"],
    next: ({ rmState }) => (rmState[rm] === "working" ? { rmState: rmState.with(rm, "prepared") } : undefined),
  };
}

function decide(rm: number): Action<TransactionCommitView> {
  return {
    name: "Decide",
    args: { rm },
    reads: ["rmState"],
    next({ rmState }) {
      const own = rmState[rm];
      const outcomes: RmState[] = [];
      if (own === "prepared" && canCommit(rmState)) outcomes.push("committed");
      if ((own === "working" || own === "prepared") && notCommitted(rmState)) outcomes.push("aborted");
      return outcomes.map((outcome) => ({ rmState: rmState.with(rm, outcome) }));
    },
  };
}

const consistent = always<TransactionCommitView>(
  "consistent",
  ({ rmState }) => {
    const [committed, aborted] = [rmState.indexOf("committed"), rmState.indexOf("aborted")];
    if (committed < 0 || aborted < 0) return undefined;
    return violation(`rm ${committed} has committed, but rm ${aborted} has aborted`);
  },
  { about: "No two RMs reach conflicting decisions.", source: "TCommit.tla, TCConsistent" },
);

const everybodyCommits = sometimes<TransactionCommitView>("everybody-commits", ({ rmState }) =>
  rmState.every((each) => each === "committed"),
);

export const transactionCommit = defineModel({
  name: "transaction-commit",
  about: "the specification of atomic commitment: all resource managers commit, or all abort",
  source: "Gray and Lamport, Consensus on Transaction Commit; TLA+ module TCommit",
  parameters: { rms: integer({ default: 3, min: 1, max: 24, about: "resource managers" }) },
  configurations: [{ name: "", about: "3 resource managers" }],
  build({ rms }) {
    const all = Array.from({ length: rms }, (_, rm) => rm);
    return {
      system: transitionSystem<TransactionCommitView>({
        initial: { rmState: all.map(() => "working") },
        actions: all.flatMap((rm) => [prepare(rm), decide(rm)]),
      }),
      properties: [consistent, everybodyCommits],
    };
  },
});

export default transactionCommit;
