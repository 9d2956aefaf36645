/**
 * Lamport's TLA+ specification of Paxos (Paxos.tla), which has a single decision, no leaders and a message set that
 * only grows. It is included because its state counts can be compared with other checkers', and because it is the
 * shortest complete statement of the algorithm that the other models implement.
 */
import { defineModel, integer, over, transitionSystem } from "synod";
import { agreement, onceChosenAlwaysChosen } from "synod/properties";
import { actionsOf } from "./actions.ts";
import {
  aValueIsChosen,
  laterBallotProposesEarlierVote,
  votesAreBehindPromises,
  votesWereProposed,
} from "./properties.ts";
import { type Components, initialState } from "./state.ts";
import { type LamportView, viewOf } from "./view.ts";

export type { LamportView as LamportPaxosView };

export const lamportPaxos = defineModel({
  name: "lamport-paxos",
  about: "Lamport's TLA+ specification of Paxos: one decision, ballots without leaders",
  source: "Lamport, Paxos Made Simple; TLA+ module Paxos",
  parameters: {
    acceptors: integer({ default: 3, min: 1, max: 7, about: "acceptors; quorums are the majorities" }),
    values: integer({ default: 2, min: 1, max: 9, about: "values that may be proposed" }),
    ballots: integer({ default: 2, min: 1, max: 9, about: "ballots, numbered from 0" }),
  },
  configurations: [
    { name: "", about: "3 acceptors, 2 values, ballots 0 and 1" },
    { name: "three-ballots", about: "ballots 0 to 2", set: { ballots: 3 } },
    { name: "four-ballots", about: "ballots 0 to 3: more than eight million states", set: { ballots: 4 }, full: true },
    {
      name: "large",
      about: "5 acceptors, 3 values, ballots 0 to 4",
      set: { acceptors: 5, values: 3, ballots: 5 },
      simulateOnly: true,
    },
  ],
  build(size) {
    const view = viewOf(size);
    return {
      system: transitionSystem<Components>({ initial: initialState(size), actions: actionsOf(size) }),
      view,
      properties: over<Components, LamportView>(view, [
        agreement,
        onceChosenAlwaysChosen,
        votesWereProposed,
        votesAreBehindPromises,
        aValueIsChosen,
        laterBallotProposesEarlierVote,
      ]),
    };
  },
});

export default lamportPaxos;
