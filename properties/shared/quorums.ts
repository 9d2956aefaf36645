/** Enumerates the quorums of a set of members. */
import { SynodError } from "synod";

/**
 * Returns all quorums of the given size, or else the minimal sets that a predicate accepts, so that a property can be
 * evaluated and cached separately for each one. Models have few acceptors, so there are few quorums.
 */
export function quorumsOf<Member>(
  members: readonly Member[],
  quorum: number | ((some: ReadonlySet<Member>) => boolean),
): (readonly Member[])[] {
  if (typeof quorum === "function") return listMinimalQuorums(members, quorum);
  if (!Number.isInteger(quorum)) throw new SynodError("badDefinition", `the size of a quorum cannot be ${quorum}`);
  return getIndexCombinations(members.length, quorum).map((indices) =>
    indices.map((index) => members[index] as Member),
  );
}

function listMinimalQuorums<Member>(members: readonly Member[], isQuorum: (some: ReadonlySet<Member>) => boolean) {
  const minimal: (readonly Member[])[] = [];
  for (let size = 0; size <= members.length; size++)
    for (const candidate of quorumsOf(members, size)) {
      const some = new Set(candidate);
      const holdsSmaller = minimal.some((smaller) => smaller.every((member) => some.has(member)));
      if (!holdsSmaller && isQuorum(some)) minimal.push(candidate);
    }
  return minimal;
}

/**
 * Caches index combinations by member count and quorum size. It stores indexes instead of members, because the same
 * array may hold different members in the next state.
 */
const combinationCache = new Map<string, readonly (readonly number[])[]>();

function getIndexCombinations(memberCount: number, quorum: number): readonly (readonly number[])[] {
  const key = `${quorum} of ${memberCount}`;
  return combinationCache.getOrInsertComputed(key, () => listCombinations([...Array(memberCount).keys()], quorum));
}

function listCombinations(indices: readonly number[], size: number): (readonly number[])[] {
  if (size === 0) return [[]];
  return indices.flatMap((one, at) =>
    listCombinations(indices.slice(at + 1), size - 1).map((others) => [one, ...others]),
  );
}

/** Formats the members' names, for example `server 0, server 1 and server 2`. */
export function namesOf(members: readonly { readonly name: string }[]): string {
  const names = members.map(({ name }) => name);
  return names.length < 2 ? names.join() : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
