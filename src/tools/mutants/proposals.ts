/**
 * Proposes an invariant that would catch a surviving mutant: one that holds in all local states and steps of the
 * unchanged model (its behavioural facts, see facts.ts), but not in those of the mutant.
 *
 * A *term* is a number in a node's state, such as `log.length`. A *proposed claim* says that one term is at least
 * another, or that a term never decreases. More complex claims that happen to hold are mostly accidents of the
 * configurations.
 */
import { isRecord } from "../../modelling/define/views.ts";
import type { Value } from "../../modelling/values/value.ts";
import type { LocalStateFacts, SubjectFacts } from "./facts.ts";
import { type InvariantClaim, type InvariantTerm, renderProposal } from "./proposal-text.ts";
import type { InvariantProposal } from "./result.ts";

/** How deep into a node's state a term may reach. */
const MAX_TERM_DEPTH = 2;

export class InvariantProposer {
  private readonly sound: LocalStateFacts;
  private readonly terms = new Map<SubjectFacts, readonly InvariantTerm[]>();

  /**
   * `sound` has the facts of the unchanged model. It must include all those of the routine check, and may grow between
   * calls.
   */
  constructor(sound: LocalStateFacts) {
    this.sound = sound;
  }

  /**
   * Returns an invariant that the mutant's facts violate. `words` are the names in the changed code and in its effect,
   * and the invariant must mention one of them.
   */
  propose(mutant: LocalStateFacts, words: ReadonlySet<string>): InvariantProposal | undefined {
    const isRelevant = ({ terms }: InvariantClaim) => terms.some(({ path }) => path.some((name) => words.has(name)));
    for (const [name, changed] of mutant.bySubject) {
      const sound = this.sound.bySubject.get(name);
      if (sound === undefined || this.sound.unknown.has(name)) continue;
      const terms = this.terms.getOrInsertComputed(sound, ({ states }) => collectTerms([], [...states]));
      const found = listClaims(terms)
        .filter(isRelevant)
        .find((claim) => isBrokenIn(changed, claim) && !isBrokenIn(sound, claim) && isTightIn(sound, claim));
      if (found !== undefined) return renderProposal(sound.subject, found);
    }
    return undefined;
  }
}

const IDENTIFIER = /^[A-Za-z_]\w*$/;

/**
 * Returns the terms at or below `path`, given the `values` that occur there. A number that never varies is left out.
 * `optional` has the lengths of the prefixes of `path` at which a value was missing.
 */
function collectTerms(
  path: readonly string[],
  values: readonly Value[],
  optional: readonly number[] = [],
): InvariantTerm[] {
  const present = values.filter((value) => value !== undefined && value !== null);
  if (present.length === 0) return [];
  const mayLack = present.length < values.length ? [...optional, path.length] : optional;
  const createTerm = (measure: InvariantTerm["measure"]): InvariantTerm => ({ path, measure, optional: mayLack });
  if (present.every((value) => typeof value === "number"))
    return new Set(present).size > 1 ? [createTerm("value")] : [];
  if (present.every(Array.isArray)) return [createTerm("length")];
  if (present.every((value) => value instanceof Set)) return [createTerm("size")];
  if (present.every((value) => value instanceof Map)) {
    const keys = present.flatMap((map) => [...map.keys()]);
    const hasNumbers = keys.length > 0 && keys.every((key) => typeof key === "number");
    return hasNumbers ? [createTerm("smallest key"), createTerm("size")] : [createTerm("size")];
  }
  if (path.length >= MAX_TERM_DEPTH || !present.every(isRecord)) return [];
  const keys = new Set(present.flatMap((record) => Object.keys(record)));
  if (![...keys].every((key) => IDENTIFIER.test(key))) return [];
  return [...keys].flatMap((key) =>
    collectTerms(
      [...path, key],
      present.map((record) => record[key]),
      mayLack,
    ),
  );
}

/** Returns the claims to try, starting with the kinds that are most often meaningful. */
function listClaims(terms: readonly InvariantTerm[]): InvariantClaim[] {
  const numbers = terms.filter(({ measure }) => measure === "value");
  const haveSameName = (one: InvariantTerm, other: InvariantTerm) => one.path.at(-1) === other.path.at(-1);
  const pairs = terms
    .filter(({ measure }) => measure !== "size")
    .flatMap((one) => numbers.filter((other) => other !== one).map((other) => [one, other] as const));
  const comparisons = pairs.map((terms) => ({ kind: "at least", terms }) as const);
  return [
    ...comparisons.filter(({ terms }) => haveSameName(...terms)),
    ...terms
      .filter(({ measure }) => measure !== "smallest key")
      .map((term): InvariantClaim => ({ kind: "grows", terms: [term] })),
    ...comparisons.filter(({ terms }) => !haveSameName(...terms) && terms[0].measure !== "value"),
  ];
}

/** Returns NaN, for which every comparison is false, if the term does not apply. The printed code does the same. */
function evaluateTerm({ path, measure }: InvariantTerm, state: Value): number {
  const found = path.reduce((value, name) => (value as Record<string, Value> | undefined)?.[name], state);
  if (found === undefined || found === null) return Number.NaN;
  if (measure === "value") return found as number;
  if (measure === "smallest key") return found instanceof Map ? Math.min(...found.keys()) : Number.NaN;
  return (found as Record<typeof measure, number>)[measure];
}

/** Returns whether some fact passes a test of the claim's sides. The claim is that the first is never less. */
function hasMatchingSides(
  { states, steps }: SubjectFacts,
  { kind, terms: [one, other = one] }: InvariantClaim,
  test: (one: number, other: number) => boolean,
): boolean {
  const passes = (left: Value, right: Value) => test(evaluateTerm(one, left), evaluateTerm(other, right));
  if (kind === "at least") return states.values().some((state) => passes(state, state));
  return steps.entries().some(([before, successors]) => successors.values().some((after) => passes(after, before)));
}

const isBrokenIn = (observed: SubjectFacts, claim: InvariantClaim): boolean =>
  hasMatchingSides(observed, claim, (a, b) => a < b);

/**
 * Returns whether a claim is more than an accident: its term really grows, or its two terms are equal and positive in
 * some state. Two unrelated numbers are rarely equal once both have left their initial values.
 */
function isTightIn(observed: SubjectFacts, claim: InvariantClaim): boolean {
  return hasMatchingSides(observed, claim, (a, b) => (claim.kind === "grows" ? a > b : a === b && a > 0));
}
