/** The parameters and properties of the two-phase commit model. The protocol is in protocol.ts. */
import { defineModel, integer, over, transitionSystem } from "synod";
import {
  aYesIsAborted,
  commitNeedsEveryVote,
  everybodyAborts,
  everybodyCommits,
  outcomesAreFinal,
  sameOutcome,
} from "synod/properties";
import { actionsOf, actionsOfTm, initialState, type State } from "./protocol.ts";
import { viewOf } from "./view.ts";

export type { TwoPhaseCommitView } from "./view.ts";

export const twoPhaseCommit = defineModel({
  name: "two-phase-commit",
  about: "a transaction manager lets resource managers commit once all of them are prepared",
  source: "Gray and Lamport, Consensus on Transaction Commit; TLA+ module TwoPhase",
  parameters: {
    rms: integer({ default: 3, min: 1, max: 24, about: "resource managers" }),
  },
  configurations: [
    { name: "", about: "3 resource managers" },
    { name: "seven", about: "7 resource managers", set: { rms: 7 } },
    { name: "nine", about: "9 resource managers: more than ten million states", set: { rms: 9 }, full: true },
  ],
  build({ rms }) {
    const view = viewOf(rms);
    return {
      system: transitionSystem<State>({
        initial: initialState(rms),
        actions: [...Array.from({ length: rms }, (_, rm) => actionsOf(rm)).flat(), ...actionsOfTm(rms)],
      }),
      view,
      properties: over(view, [
        sameOutcome,
        outcomesAreFinal,
        commitNeedsEveryVote,
        everybodyCommits,
        everybodyAborts,
        aYesIsAborted,
      ]),
    };
  },
});

export default twoPhaseCommit;
