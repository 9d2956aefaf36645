/** The sizes of the replicated log's state spaces, and the lengths of its seeded bugs' counterexamples. */
import { type BugName, bugs } from "../../../models/replicated-log/bugs.ts";
import { caughtAfter, holdsIn, type Pinned } from "../pinned.ts";

/** The distinct states and depth of each configuration. */
export const spaces: Readonly<Record<string, readonly [distinct: number, depth: number]>> = {
  "": [152, 11],
  pipelining: [10_152, 18],
  duplication: [4712, 15],
  takeover: [17_096, 18],
  gap: [410_568, 24],
  "two-takeovers": [2_263_137, 29],
  "third-leader": [10_518, 24],
  "state-machine": [10_152, 18],
  "re-election": [233, 18],
  reordering: [160, 8],
  "pipelining-retry": [72, 8],
  impatience: [37_296, 18],
  restart: [80_596, 20],
  "votes-apart": [75_861, 25],
  "catching-up": [71_080, 21],
  loss: [317, 14],
  snapshots: [534_036, 23],
  "snapshots-restart": [176, 11],
  "snapshots-behind": [336, 21],
  termination: [3276, 24],
  progress: [3276, 24],
  "snapshots-loss": [88, 13],
  recovery: [237_072, 22],
  "recovery-restart": [16_575, 19],
  "recovery-retry": [60_730, 19],
  "recovery-and-snapshots": [3_594_906, 26],
  sessions: [256, 11],
  "sessions-retry": [174, 12],
  "sessions-gap": [326, 19],
  "too-many-sessions": [9090, 13],
  members: [97_086, 27],
  "members-loss": [1262, 16],
  "members-restart": [513_500, 29],
  "members-three-clients": [29_810_854, 37],
  served: [9629, 33],
  "served-refusals": [2752, 22],
  "served-pipelining": [349, 23],
  "served-eviction": [454, 27],
  "served-recovery": [8226, 33],
  "served-skipping": [1874, 22],
  "served-leadership": [3017, 17],
  "served-elections": [19_212, 26],
  "served-stalls": [2491, 25],
  "served-forwarding": [931, 28],
  "served-rejoining": [172_716, 37],
  "served-disk-loss": [2_366_957, 38],
  syncs: [9241, 22],
  "syncs-takeover": [607_203, 34],
  "syncs-recovery": [200_996, 26],
  "served-syncs": [61_937, 36],
  "served-syncs-leadership": [20_669, 27],
  "served-syncs-forwarding": [22_496, 41],
  "served-syncs-members": [197_543, 44],
  "served-syncs-elections": [658_410, 38],
  "served-syncs-recovery": [320_825, 46],
};

/** Only the full suite checks the depth of this space, which diagrams do not know. */
export const LARGEST = "members-three-clients";

/** The length of the shortest counterexample for each bug. */
export const lengths: Readonly<Record<BugName, number>> = {
  "votes-not-guarded": 9,
  "promise-not-recorded": 9,
  "reports-only-the-chosen": 9,
  "reports-nothing": 9,
  "half-is-enough": 3,
  "adopts-any-vote": 12,
  "noop-over-a-vote": 8,
  "invents-a-request": 8,
  "executes-over-a-gap": 6,
  "executes-again": 13,
  "forgets-replies": 5,
  "votes-not-on-disk": 10,
  "promise-not-on-disk": 10,
  "promises-before-sync": 17,
  "votes-before-sync": 21,
  "answers-for-the-forgotten": 11,
  "discards-later-votes": 8,
  "recovers-from-one": 14,
  "decides-without-own-vote": 13,
  "leads-while-recovering": 13,
  "numbers-begin-again": 9,
  "members-count-at-once": 10,
  "members-without-the-past": 16,
  "leaves-a-gap": 19,
  "votes-once-per-slot": 6,
  "withholds-its-snapshot": 9,
  "never-prepares-again": 11,
  "stalls-after-a-snapshot": 16,
  "ignores-its-own-proposal": 0,
  "never-resends": 1,
  "never-answers-again": 2,
};

/** The bugs that are safe, but prevent progress. */
export const stalls = Object.entries(bugs)
  .filter(([, { violates }]) => ["termination", "a-stable-leader-answers", "progress"].includes(violates))
  .map(([name]) => name);

/** The distinct states of the configurations that use `replicatedStateMachine`. */
export const WITH_FACTS = { "five-guarantees": 2_195, "five-guarantees-takeover": 410_568 };

export const pinned: readonly Pinned[] = [
  ...Object.entries(spaces).map(([name, [distinct, depth]]) =>
    holdsIn(name, { distinct, depth, notIdle: [], warnings: [] }, 300),
  ),
  ...Object.entries(lengths).map(([name, steps]) => caughtAfter(name, steps, 9)),
];
