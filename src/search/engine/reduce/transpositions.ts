/**
 * Finds candidate pairs of symmetric nodes for `--reduce`, from their names and from what they read. Whether they
 * really are symmetric is decided by comparing their behaviour (automorphism.ts).
 *
 * A *transposition* swaps the two nodes of such a pair.
 */
import { roleOf } from "../../../modelling/define/event.ts";
import { indexReaders, type System } from "../../../modelling/define/system.ts";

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
  const { components } = system;
  const readers = indexReaders(system);
  // The candidates are numbered nodes (`server 0` has the role `server`), or per-node variables, that some step reads.
  const roles = components.map(({ name, inboxOf, isBudget }, at) =>
    inboxOf !== undefined || isBudget || roleOf(name) === name || readers[at]!.length === 0 ? undefined : roleOf(name),
  );
  const nodes = [...roles.keys()].filter((at) => roles[at] !== undefined);
  const prepareTransposition = createTransposer(system, readers);
  const transpositions: Transposition[] = [];
  const leftOut = new Set<number>();
  const orbitOf = components.map((_, at) => [at]);
  const orbits = new Set<number[]>();
  let permutations = 1;
  /** Swapping two nodes merges their orbits. */
  function trySwap(one: number, other: number): void {
    const [first, second] = [orbitOf[one]!, orbitOf[other]!];
    if (first === second || roles[one] !== roles[other]) return;
    const growth = factorial(first.length + second.length) / factorial(first.length) / factorial(second.length);
    const isTooLarge = permutations * growth * components.length > MAX_TABLE_SIZE;
    // It is the smaller orbit that cannot join the other. Two single nodes are both left out.
    const joining = [...(first.length > second.length ? [] : first), ...(second.length > first.length ? [] : second)];
    if (isTooLarge && joining.every((node) => leftOut.has(node))) return;
    const prepared = prepareTransposition(one, other);
    if (prepared === undefined || differences?.has(prepared.pair)) return;
    if (isTooLarge) {
      for (const node of joining) leftOut.add(node);
      return;
    }
    const merged = [...first, ...second];
    for (const node of merged) orbitOf[node] = merged;
    orbits.delete(first);
    orbits.delete(second);
    orbits.add(merged);
    permutations *= growth;
    transpositions.push(prepared.create());
  }
  const mayGrow = () => 2 * permutations * components.length <= MAX_TABLE_SIZE;
  for (let distance = 1; distance <= (nodes.at(-1) ?? 0) && (distance === 1 || mayGrow()); distance++)
    for (const one of nodes) trySwap(one, one + distance);
  // Once the table is full, a pair can only add to `leftOut`, so most pairs need no look.
  for (const one of mayGrow() ? [] : nodes.filter((node) => !leftOut.has(node)))
    for (const other of nodes) trySwap(Math.min(one, other), Math.max(one, other));
  const getName = (node: number) => components[node]!.name;
  return {
    transpositions,
    permutations,
    orbits: [...orbits].map((orbit) => orbit.map(getName).sort()),
    leftOut: nodes.filter((node) => leftOut.has(node)).map(getName),
  };
}

const factorial = (n: number): number => (n <= 1 ? 1 : n * factorial(n - 1));

/**
 * Returns a function that prepares the swap of two nodes of a role, given their components, or returns undefined if
 * their groups do not match. It looks only at those nodes, whereas `create` maps the whole system.
 */
function createTransposer({ components, groups }: System<unknown>, readers: readonly (readonly number[])[]) {
  // A node owns its inbox, and the observers that see only that node.
  const owned = Map.groupBy(
    components.keys(),
    (at): string | undefined => components[at]!.inboxOf ?? components[at]!.seesOnly,
  );
  const toKey = (reads: readonly number[]) => String(reads.toSorted((a, b) => a - b));
  const groupsByReads = Map.groupBy(groups.keys(), (at) => toKey(groups[at]!.reads));
  return (one: number, other: number) => {
    const nodes = [components[one]!.name, components[other]!.name] as const;
    const ones = [one, ...(owned.get(nodes[0]) ?? [])];
    const others = [other, ...(owned.get(nodes[1]) ?? [])];
    if (ones.length !== others.length) return undefined;
    const exchange = (at: number) => others[ones.indexOf(at)] ?? ones[others.indexOf(at)] ?? at;
    const findImages = (group: number) => groupsByReads.get(toKey(groups[group]!.reads.map(exchange)));
    // One node may have a group that the other lacks, such as a crash.
    if (![...ones, ...others].every((at) => readers[at]!.every(findImages))) return undefined;
    const pair = nodes.join(" and ");
    const create = (): Transposition => ({
      nodes,
      pair,
      components: components.map((_, at) => exchange(at)),
      groups: groups.map((_, group) => findImages(group)!),
    });
    return { pair, create };
  };
}
