/**
 * Basic Paxos, in which acceptors, proposers and learners agree on one value however long messages are delayed. This
 * file assembles the model. The protocol itself is in proposer.ts, acceptor.ts and learner.ts, which are best read in
 * that order.
 */
import { actorSystem, bag, defineModel, over, set, type Values } from "synod";
import {
  agreement,
  aQuorumIsEnough,
  aValueCanBeChosen,
  aValueIsChosen,
  aValueIsDecided,
  decidesOnce,
  decidesOnlyWishes,
  laterEpochAdoptsEarlierVote,
  learnsOnlyChosen,
  onceChosenAlwaysChosen,
  oneValuePerEpoch,
  promisesNeverGoBack,
  proposersNeverGoBack,
  twoProposersActive,
  validity,
} from "synod/properties";
import { acceptor } from "./acceptor.ts";
import { bugs } from "./bugs.ts";
import { configurations } from "./configurations.ts";
import { costs, costWitnesses } from "./costs.ts";
import { answering, asked, client } from "./costs-client.ts";
import { proposals, votes } from "./history.ts";
import { countingLearner, notifiedLearner } from "./learner.ts";
import { parameters } from "./parameters.ts";
import { proposer } from "./proposer.ts";
import { type Rules, soundRules } from "./rules.ts";
import { type PaxosState, type PaxosView, viewOf } from "./view.ts";

export type { PaxosView as BasicPaxosView };

type Options = Values<typeof parameters>;

export const basicPaxos = defineModel({
  name: "basic-paxos",
  about: "agree on one value: prepare, then accept",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations,
  costs,
  build(options) {
    const view = viewOf(options);
    return {
      system: systemOf(options),
      view,
      properties: over<PaxosState, PaxosView>(view, [
        ...safetyIn(options),
        // A proposer learns of other proposers' epochs only through nacks.
        ...(options.nacks ? [proposersNeverGoBack] : []),
        ...progressIn(options),
        ...witnessesIn(options),
      ]),
      landmarks: costWitnesses,
      idle: idleIn(options),
      acceptWarnings: { "deferred-message": "a message that arrives too early counts as delayed" },
    };
  },
});

const safety = [
  agreement,
  validity,
  decidesOnlyWishes,
  decidesOnce,
  learnsOnlyChosen,
  oneValuePerEpoch,
  promisesNeverGoBack,
  onceChosenAlwaysChosen,
];

function systemOf(options: Options) {
  const rules = rulesIn(options);
  const ownProposer = proposer({ ...options, rules });
  return actorSystem({
    nodes: {
      acceptor: several(options.acceptors, acceptor({ ...options, rules })),
      proposer: several(options.proposers, options.clients ? asked(ownProposer) : ownProposer),
      learner: learnersIn(options, rules),
      client: several(options.clients ? options.proposers : 0, client),
    },
    // A message whose delivery would change nothing stays in the network, as if it were delayed. This reduces the
    // number of states, and makes it the product of those of each epoch.
    network: options.network === "set" ? set() : bag({ noop: "leave" }),
    faults: { restart: options.restarts, loss: options.losses, duplication: options.duplications },
    observers: { votes, proposals },
    bounds: { epochs: options.epochs },
  });
}

/** Creates the learners. If there are clients, the first learners reply to them. */
function learnersIn({ acceptors, learning, learners, proposers, clients }: Options, rules: Rules) {
  const served = clients ? Math.min(learners, proposers) : 0;
  if (learning === "announce")
    return [...several(served, answering(notifiedLearner)), ...several(learners - served, notifiedLearner)];
  const learner = countingLearner({ acceptors, rules });
  return [...several(served, answering(learner)), ...several(learners - served, learner)];
}

function rulesIn({ bug }: Options): Rules {
  return bug === "none" ? soundRules : { ...soundRules, ...bugs[bug].breaks };
}

function several<T>(count: number, one: T): readonly T[] {
  return Array.from({ length: count }, () => one);
}

function safetyIn({ learners }: Options) {
  return learners > 0 ? safety : safety.map((property) => ({ ...property, mayBeEmpty: ["learners", "learned"] }));
}

/** Epochs are bounded, so a crash or a lost message in the last epoch can prevent progress permanently. */
function progressIn({ restarts, losses }: Options) {
  return restarts === 0 && losses === 0 ? [aValueCanBeChosen] : [];
}

/** The witnesses. There is nothing to adopt if there is only one proposer, or if all proposers want the same value. */
function witnessesIn({ acceptors, proposers, learners, learning, epochs, wishes, nacks }: Options) {
  const isDuel = proposers > 1 && epochs > 1;
  // Tolerating one failed acceptor depends only on who counts the votes, so one configuration for each is enough.
  const checksQuorum = nacks || learning === "broadcast";
  return [
    aValueIsChosen,
    ...(learners > 0 ? [aValueIsDecided] : []),
    ...(checksQuorum && learners > 0 && acceptors > 2 ? [aQuorumIsEnough] : []),
    ...(isDuel ? [twoProposersActive] : []),
    ...(isDuel && wishes === "different" ? [laterEpochAdoptsEarlierVote] : []),
  ];
}

/**
 * Lists the handlers that are not expected to run. The options determine which nodes count votes and whether there are
 * nacks.
 */
function idleIn(options: Options): readonly string[] {
  return [
    ...(options.learning === "broadcast" ? ["proposer: accepted"] : []),
    ...(options.nacks ? [] : ["proposer: nack"]),
    ...(options.clients && options.learners === 0 ? ["client: reply"] : []),
  ];
}
