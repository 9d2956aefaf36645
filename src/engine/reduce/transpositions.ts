/**
 * Pairs of nodes that may be symmetric, by their names and by what they read. Their reactions decide whether they are
 * (automorphism.ts).
 */
import { roleOf } from "../../define/event.ts";
import type { System } from "../../define/system.ts";

/** Two nodes that change places, with all that belongs to them. It is its own inverse. */
export interface Transposition {
  readonly nodes: readonly [one: string, other: string];
  /** As in `server 0 and server 1`. */
  readonly pair: string;
  /** By component, the one that takes its place. */
  readonly components: readonly number[];
  /** By group, all that read the images of its components: a group that is no image would never be compared. */
  readonly groups: readonly (readonly number[])[];
}

/** The most places in a table of all permutations: enough for seven nodes of two components each. */
const MOST_PLACES = 100_000;

/**
 * Returns transpositions that generate all permutations, neighbours first, with the number of permutations and the
 * names of the nodes by orbit. Pairs that are known to differ are left out, and nodes for which the table of
 * permutations would be too large.
 */
export function transpositionsOf(system: System<unknown>, differences?: ReadonlyMap<string, string>) {
  const { components, groups } = system;
  // Numbered nodes, or variables of them, that steps depend on.
  const nodes = components.flatMap(({ name, inboxOf, isBudget }, at) =>
    inboxOf === undefined && !isBudget && roleOf(name) !== name && groups.some(({ reads }) => reads.includes(at))
      ? [at]
      : [],
  );
  const pairs = nodes.flatMap((one) => nodes.filter((other) => other > one).map((other) => [one, other] as const));
  const transpositions: Transposition[] = [];
  let orbits = nodes.map((node) => [node]);
  for (const [one, other] of pairs.sort(([a, b], [c, d]) => b - a - (d - c))) {
    const both = orbits.filter((orbit) => orbit.includes(one) || orbit.includes(other));
    const joined = [...orbits.filter((orbit) => !both.includes(orbit)), both.flat()];
    if (both.length === 1 || permutationsOf(joined) * components.length > MOST_PLACES) continue;
    const transposition = transpositionOf(system, one, other);
    if (transposition === undefined || differences?.has(transposition.pair)) continue;
    orbits = joined;
    transpositions.push(transposition);
  }
  const names = orbits
    .filter(({ length }) => length > 1)
    .map((orbit) => orbit.map((at) => components[at]!.name).sort());
  return { transpositions, permutations: permutationsOf(orbits), orbits: names };
}

const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1));
const permutationsOf = (orbits: readonly number[][]) => orbits.reduce((all, { length }) => all * factorial(length), 1);

/** Returns the exchange of two nodes, given their components; nothing if their roles or groups differ. */
function transpositionOf(
  { components, groups }: System<unknown>,
  one: number,
  other: number,
): Transposition | undefined {
  const nodes = [components[one]!.name, components[other]!.name] as const;
  const belongingsOf = (node: string) =>
    components.flatMap(({ inboxOf, seesOnly }, at) => ((inboxOf ?? seesOnly) === node ? [at] : []));
  const ones = [one, ...belongingsOf(nodes[0])];
  const others = [other, ...belongingsOf(nodes[1])];
  if (roleOf(nodes[0]) !== roleOf(nodes[1]) || ones.length !== others.length) return undefined;
  const exchanged = components.map((_, at) => others[ones.indexOf(at)] ?? ones[others.indexOf(at)] ?? at);
  const places = groups.map(({ reads }) =>
    groups.flatMap((to, group) =>
      to.reads.length === reads.length && reads.every((at) => to.reads.includes(exchanged[at]!)) ? [group] : [],
    ),
  );
  // One of them may have a group of its own, such as a crash.
  if (places.some(({ length }) => length === 0)) return undefined;
  return { nodes, pair: nodes.join(" and "), components: exchanged, groups: places };
}
