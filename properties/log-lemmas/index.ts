/** The usual steps in the safety proof of a leader's log, as properties. */
import { always, type Property, SynodError, sometimes, step, violation } from "synod";
import { firstProblem, LEMMAS } from "./lemmas.ts";
import { type Accessor, chosenLemmas, type LemmaName, type LogLemmaOptions, NEEDS } from "./options.ts";
import { type Replica, replicasOf } from "./replica.ts";
import { WITNESSES } from "./witnesses.ts";

export type { LogLemmaOptions };

/**
 * Returns lemmas for a protocol that copies a leader's log, such as Raft, Viewstamped Replication or Zab, and witnesses
 * that test the accessors. A bug breaks a lemma long before it breaks agreement, so random runs find it sooner.
 *
 * Together, the lemmas assume fixed members, majorities, and epochs and logs that are durable after each step. Throws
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
  const needed = new Set<Accessor>(chosen.flatMap((name) => NEEDS[name]));
  const witnesses = WITNESSES.filter(({ needs }) => needs.every((each) => needed.has(each)));
  return [
    ...chosen.map((name) => ({
      ...lemmaNamed(name, replicasIn),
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

function lemmaNamed<State>(name: LemmaName, replicasIn: (state: State) => readonly Replica[]): Property<State> {
  const lemma = LEMMAS[name];
  const caveat = `This is a lemma, which assumes ${lemma.assumes}.`;
  const about = `${lemma.claim} ${caveat}`;
  const findingOf = (problem?: string) => (problem === undefined ? undefined : violation(`${problem}. ${caveat}`));
  if ("inState" in lemma) return always(name, (state: State) => findingOf(lemma.inState(replicasIn(state))), { about });
  const checkStep = (before: State, after: State) => {
    const [old, present] = [replicasIn(before), replicasIn(after)];
    if (old.length !== present.length)
      throw new SynodError("badReturn", `logLemmas: ${old.length} servers have become ${present.length}`, {
        hint: "Return all servers in every state, in the same order.",
      });
    return findingOf(firstProblem(old, (server, index) => lemma.inStep(server, present[index] as Replica)));
  };
  return step(name, checkStep, { about });
}
