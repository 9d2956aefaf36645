/** The usual steps in the safety proof of a leader's log, as properties. */
import { always, type Property, SynodError, sometimes, step, violation } from "synod";
import { ELECTED_BY_QUORUM, firstProblem, LEMMAS } from "./lemmas.ts";
import { type Accessor, chosenLemmas, type LemmaName, type LogLemmaOptions, NEEDS } from "./options.ts";
import { type Replica, replicasOf } from "./replica.ts";
import { WITNESSES } from "./witnesses.ts";

export type { LogLemmaOptions };

/**
 * Returns lemmas for a protocol that copies a leader's log, such as Raft, Viewstamped Replication or Zab, and witnesses
 * that test the accessors. A bug breaks a lemma long before it breaks agreement, so random runs find it sooner.
 *
 * By default, they assume fixed members, majorities, and epochs and logs that are durable after each step. Throws
 * SYN006 for wrong options. The properties throw SYN017 if an accessor returns the wrong kind of value.
 *
 * The witnesses need two servers, an election and a commit. Entries are compared only by value, so `entries` must keep
 * what tells them apart.
 */
export function logLemmas<State, Server>(
  serversIn: (state: State) => readonly Server[],
  options: LogLemmaOptions<Server>,
  ...others: readonly never[]
): Property<State>[] {
  const chosen = chosenLemmas(serversIn, options, others);
  const replicasIn = (state: State) => replicasOf(serversIn(state), options);
  const needed = new Set<Accessor>(chosen.flatMap((name) => accessorsOf(name, options)));
  const witnesses = WITNESSES.filter(({ needs }) => needs.every((each) => needed.has(each)));
  return [
    ...chosen.map((name) => ({
      ...lemmaNamed(name, options, replicasIn),
      role: "auxiliary" as const,
      turnedOff: options.without ?? [],
    })),
    ...witnesses.map(({ name, about, needs, holds }) =>
      sometimes<State>(name, (state) => replicasIn(state).some((server, _, all) => holds(server, all)), {
        about: `${about} Otherwise the runs do not get that far, or an accessor is wrong: ${needs.join(", ")}.`,
      }),
    ),
  ];
}

const OF_ELECTIONS: readonly LemmaName[] = ["leaders-have-a-majority", "electable-nodes-hold-all-commits"];
export const OF_DURABILITY: readonly string[] = [
  ...OF_ELECTIONS,
  "epochs-never-decrease",
  "accepted-entries-are-kept",
  "committed-entries-are-kept",
  "matches-are-true",
];

/** Returns the given accessors on which a lemma depends. */
function accessorsOf(name: LemmaName, options: LogLemmaOptions<never>): Accessor[] {
  const all: Accessor[] = [...NEEDS[name]];
  if (all.includes("entries")) all.push("discarded");
  if (OF_ELECTIONS.includes(name) || name === "matches-are-true") all.push("isQuorum");
  if (OF_DURABILITY.includes(name)) all.push("recovering");
  return all.filter((accessor) => options[accessor] !== undefined);
}

function lemmaNamed<State>(
  name: LemmaName,
  options: LogLemmaOptions<never>,
  replicasIn: (state: State) => readonly Replica[],
): Property<State> {
  const lemma = name === "leaders-have-a-majority" && options.isQuorum ? ELECTED_BY_QUORUM : LEMMAS[name];
  const caveat = `This is a lemma, which assumes ${lemma.assumes}. It reads the accessors ${accessorsOf(name, options).join(", ")}.`;
  const about = `${lemma.claim} ${caveat}`;
  const findingOf = (problem?: string) => (problem === undefined ? undefined : violation(`${problem}. ${caveat}`));
  if ("inState" in lemma) return always(name, (state: State) => findingOf(lemma.inState(replicasIn(state))), { about });
  const checkStep = (before: State, after: State) => {
    const [old, present] = [replicasIn(before), replicasIn(after)];
    if (old.length !== present.length)
      throw new SynodError("badReturn", `logLemmas: ${old.length} servers have become ${present.length}`, {
        hint: "Return all servers in every state, in the same order.",
      });
    const problem = firstProblem(old, (server, index) => {
      const next = present[index] as Replica;
      const found = lemma.inStep(server, next, present);
      return found === undefined || server.isRecovering || next.isRecovering ? undefined : found;
    });
    return findingOf(problem);
  };
  return step(name, checkStep, { about });
}
