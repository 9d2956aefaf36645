// Every configuration of the smaller models has its pinned result.
import { models } from "../../../models/index.ts";
import { pinned as basicPaxos } from "../../e2e/models/basic-paxos/spaces.ts";
import { pinned as leaderElection } from "../../e2e/models/leader-election/spaces.ts";
import { pinned as raft } from "../../e2e/models/raft/spaces.ts";
import { holdsIn, type Pinned } from "../../models/pinned.ts";
import { type Exceptions, testEveryConfiguration } from "./every-configuration.ts";

const IN_OTHER_FILES = ["replicated-log", "multi-paxos"];

/** The distinct states of spaces that only diagrams search. */
const largePaxos = {
  "": 22_699_928,
  gap: 214_093_304,
  "three-epochs": 1_227_208,
  "three-snapshots": 17_463_472,
  replacement: 349_917,
};
const largeBasicPaxos = {
  "broadcast-two-learners": 724_671,
  "three-proposers": 531_441,
  "three-epochs-restart": 2_086_721,
  duplication: 1_554_696,
  "five-acceptors": 4_809_249,
};

const pinsOf = (spaces: Readonly<Record<string, number>>, figures = {}) =>
  Object.entries(spaces).map(([name, distinct]) => holdsIn(name, { distinct, ...figures }, 0));

const pinned: Readonly<Record<string, readonly Pinned[]>> = {
  "basic-paxos": [...basicPaxos, ...pinsOf(largeBasicPaxos)],
  "leader-election": leaderElection,
  raft,
  paxos: pinsOf(largePaxos, { warnings: [] }),
  // The counts of other checkers.
  "two-phase-commit": [holdsIn("nine", { distinct: 10_340_352, generated: 123_558_402, depth: 29 }, 0)],
  "lamport-paxos": [holdsIn("four-ballots", { distinct: 8_220_065 }, 0)],
  "register-paxos": [
    holdsIn("three-clients", { distinct: 1_194_428, generated: 2_420_477, depth: 28, terminal: 89_684 }, 0),
  ],
};

/** test/e2e/models/engines.test.ts compares the engines on one more configuration of every model. */
const exceptions: Readonly<Record<string, Exceptions>> = {
  "basic-paxos": {
    withBoth: ["four-acceptors-duplication", "amnesia"],
    withDiagrams: Object.keys(largeBasicPaxos),
  },
  paxos: { withBoth: ["pipelining"], withDiagrams: Object.keys(largePaxos) },
  "leader-election": { withBoth: ["timers-slow-messages", "duel-without-patience"] },
  "leader-lease": { withBoth: ["ignores-pauses"] },
  raft: { withBoth: ["command-after-removal", "vote-not-durable"] },
  "lamport-paxos": { withDiagrams: ["four-ballots"] },
  "register-paxos": { withBoth: ["fifo", "set"] },
};

for (const model of models.filter(({ modelName }) => !IN_OTHER_FILES.includes(modelName)))
  testEveryConfiguration(model, pinned[model.modelName] ?? [], exceptions[model.modelName]);
