/**
 * Finds candidate pairs of symmetric nodes for `--reduce`, from their names and from what they read. Whether they
 * really are symmetric is decided by comparing their behaviour (automorphism.ts).
 *
 * A *transposition* swaps two nodes, and the *image* of something is what takes its place. An *orbit* is a set of
 * interchangeable nodes. A *component* is one slot of the state, and a *group* is a set of steps that read the same
 * components.
 */
import { roleOf } from "../../../modelling/define/event.ts";
import type { System } from "../../../modelling/define/system.ts";

/** A swap of two nodes and everything that belongs to them. It is its own inverse. */
export interface Transposition {
  readonly nodes: readonly [one: string, other: string];
  /** A label such as `server 0 and server 1`. */
  readonly pair: string;
  /** Maps each component to its image. */
  readonly components: readonly number[];
  /** Maps each group to all groups that read the images of its components. Any group left out would go unchecked. */
  readonly groups: readonly (readonly number[])[];
}

/** The maximum size of the permutation table. It is enough for seven nodes with two components each. */
const MAX_TABLE_SIZE = 100_000;

/**
 * Returns transpositions that generate all permutations of the candidates (adjacent nodes first), the number of those
 * permutations, and the node names grouped by orbit. It omits the pairs in `differences`, which are known to be
 * asymmetric. `leftOut` names the candidates that would make the table of permutations (permutations.ts) too large.
 */
export function findTranspositions(system: System<unknown>, differences?: ReadonlyMap<string, string>) {
  const { components, groups } = system;
  // The candidates are numbered nodes (`server 0` has the role `server`), or per-node variables, that some step reads.
  const nodes = components.flatMap(({ name, inboxOf, isBudget }, at) => {
    if (inboxOf !== undefined || isBudget || roleOf(name) === name) return [];
    return groups.some(({ reads }) => reads.includes(at)) ? [at] : [];
  });
  const pairs = nodes.flatMap((one) => nodes.filter((other) => other > one).map((other) => [one, other] as const));
  const transpositions: Transposition[] = [];
  const leftOut = new Set<number>();
  let orbits = nodes.map((node) => [node]);
  const getDistance = ([one, other]: readonly [number, number]) => other - one;
  for (const [one, other] of pairs.sort((a, b) => getDistance(a) - getDistance(b))) {
    // Swapping the two nodes would merge their orbits.
    const merged = orbits.filter((orbit) => orbit.includes(one) || orbit.includes(other));
    const isAlreadyOneOrbit = merged.length === 1;
    if (isAlreadyOneOrbit) continue;
    const nextOrbits = [...orbits.filter((orbit) => !merged.includes(orbit)), merged.flat()];
    const isTooLarge = countPermutations(nextOrbits) * components.length > MAX_TABLE_SIZE;
    // It is the smaller orbit that cannot join the other. Two single nodes are both left out.
    const smallest = Math.min(...merged.map(({ length }) => length));
    const joining = merged.filter(({ length }) => length === smallest).flat();
    if (isTooLarge && joining.every((node) => leftOut.has(node))) continue;
    const transposition = createTransposition(system, one, other);
    if (transposition === undefined || differences?.has(transposition.pair)) continue;
    if (isTooLarge) {
      for (const node of joining) leftOut.add(node);
    } else {
      orbits = nextOrbits;
      transpositions.push(transposition);
    }
  }
  const getName = (node: number) => components[node]!.name;
  return {
    transpositions,
    permutations: countPermutations(orbits),
    orbits: orbits.filter(({ length }) => length > 1).map((orbit) => orbit.map(getName).sort()),
    leftOut: nodes.filter((node) => leftOut.has(node)).map(getName),
  };
}

const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1));
const countPermutations = (orbits: readonly number[][]) =>
  orbits.reduce((all, { length }) => all * factorial(length), 1);

/** Returns the swap of two nodes given their components, or undefined if their roles or groups do not match. */
function createTransposition(
  { components, groups }: System<unknown>,
  one: number,
  other: number,
): Transposition | undefined {
  const nodes = [components[one]!.name, components[other]!.name] as const;
  // A node owns its inbox, and the observers that see only that node.
  const listOwnedComponents = (node: string) =>
    components.flatMap(({ inboxOf, seesOnly }, at) => ((inboxOf ?? seesOnly) === node ? [at] : []));
  const ones = [one, ...listOwnedComponents(nodes[0])];
  const others = [other, ...listOwnedComponents(nodes[1])];
  if (roleOf(nodes[0]) !== roleOf(nodes[1]) || ones.length !== others.length) return undefined;
  const exchanged = components.map((_, at) => {
    if (ones.includes(at)) return others[ones.indexOf(at)]!;
    if (others.includes(at)) return ones[others.indexOf(at)]!;
    return at;
  });
  const isImage = (reads: readonly number[], imageReads: readonly number[]) =>
    imageReads.length === reads.length && reads.every((at) => imageReads.includes(exchanged[at]!));
  const groupImages = groups.map(({ reads }) => [...groups.keys()].filter((at) => isImage(reads, groups[at]!.reads)));
  // One node may have a group that the other lacks, such as a crash.
  if (groupImages.some(({ length }) => length === 0)) return undefined;
  return { nodes, pair: nodes.join(" and "), components: exchanged, groups: groupImages };
}
