/**
 * Lamport's TLA+ module Consensus, which says what a consensus algorithm must do: choose one value, once. It is the top
 * of a chain of refinements. Voting implements it, and Paxos implements Voting.
 */
import { always, defineModel, integer, sometimes, transitionSystem, violation } from "synod";

type Value = `v${number}`;

const valuesUpTo = (count: number) => Array.from({ length: count }, (_, at): Value => `v${at + 1}`);

export interface ConsensusView {
  readonly chosen: ReadonlySet<Value>;
}

/** Inv: Cardinality(chosen) \leq 1 */
const atMostOneValue = always<ConsensusView>(
  "at-most-one-value",
  ({ chosen }) => (chosen.size > 1 ? violation(`${[...chosen].sort().join(" and ")} are chosen`) : undefined),
  { about: "At most one value is chosen.", source: "Consensus.tla, Inv" },
);

const aValueIsChosen = sometimes<ConsensusView>("a-value-is-chosen", ({ chosen }) => chosen.size > 0);

export const consensus = defineModel({
  name: "consensus",
  about: "the specification of consensus: one value is chosen, once",
  source: "Lamport, TLA+ module Consensus",
  parameters: { values: integer({ default: 3, min: 1, max: 9, about: "values that may be chosen" }) },
  configurations: [{ name: "", about: "3 values" }],
  build: ({ values }) => ({
    system: transitionSystem<ConsensusView>({
      initial: { chosen: new Set() },
      actions: valuesUpTo(values).map((v) => ({
        name: "Choose",
        args: { v },
        reads: ["chosen"],
        next: ({ chosen }) => (chosen.size === 0 ? { chosen: new Set([v]) } : undefined),
      })),
    }),
    properties: [atMostOneValue, aValueIsChosen],
  }),
});

export default consensus;
