// The five guarantees of the replicated log. The table in docs/protocols/paxos.md is generated from this data.

/** The parameters that the text around the table states for every row. */
export const COMMON = { timeouts: 1, impatient: "server 1" };

/** The parameters that each phrase in the column of bounds stands for. */
export const BOUNDS = {
  "two clients": { clients: 2 },
  // The page explains below the table that followers do not learn decisions in these rows.
  "one client": { late: "learn" },
  "sequential requests": { requests: 2 },
  "pipelined requests": { requests: 2, outstanding: 2 },
  "one retry": { retries: 1 },
  "a snapshot possible after every slot": { extension: "snapshots" },
};

/** An exhaustive search, which may establish several guarantees. */
interface Search {
  readonly configuration: string;
  readonly bounds: readonly (keyof typeof BOUNDS)[];
  readonly witnesses: readonly string[];
  /** The number of distinct states. */
  readonly states: number;
}

interface Guarantee {
  readonly name: string;
  readonly meaning: string;
  readonly properties: readonly [string, ...string[]];
  readonly search: Search;
  /** A seeded bug that violates the first property within the bounds of the search. */
  readonly bug: string;
}

const LEADER_CHANGE = "two-leaders-decide-two-slots";

const twoClients: Search = {
  configuration: "two-slots",
  bounds: ["two clients"],
  witnesses: [LEADER_CHANGE],
  states: 45_126_200,
};

const retry: Search = {
  configuration: "two-slots-retry",
  bounds: ["one client", "sequential requests", "one retry"],
  witnesses: [LEADER_CHANGE, "two-leaders-and-a-retry"],
  states: 49_492_768,
};

const snapshots: Search = {
  configuration: "two-slots-snapshots",
  bounds: ["one client", "pipelined requests", "a snapshot possible after every slot"],
  witnesses: [LEADER_CHANGE, "two-leaders-and-a-snapshot"],
  states: 89_038_296,
};

export const guarantees: readonly Guarantee[] = [
  {
    name: "Agreement",
    meaning: "at most one value is chosen per slot",
    properties: ["agreement"],
    search: twoClients,
    bug: "reports-nothing",
  },
  {
    name: "Integrity",
    meaning: "only client requests and no-ops are chosen, and a decision never changes",
    properties: ["once-chosen-always-chosen", "votes-only-for-requests"],
    search: twoClients,
    bug: "noop-over-a-vote",
  },
  {
    name: "In-order execution",
    meaning: "no slot is executed before an earlier one",
    properties: ["executes-in-order"],
    search: twoClients,
    bug: "executes-over-a-gap",
  },
  {
    name: "Exactly-once replies",
    meaning: "a retried request executes once, and its client gets the right reply",
    properties: ["exactly-once", "clients-get-their-replies"],
    search: retry,
    bug: "executes-again",
  },
  {
    name: "GC safety",
    meaning: "truncating the log never loses a chosen value",
    properties: ["chosen-is-recoverable", "truncates-behind-snapshot"],
    search: snapshots,
    bug: "discards-later-votes",
  },
];
