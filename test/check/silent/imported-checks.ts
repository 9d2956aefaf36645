/** Helpers for idle-checks.ci.test.ts, which are in a file of their own because an import hides what they do. */
import assert, { strictEqual } from "node:assert";

type Server = { readonly n: number };

export function isSmallServer({ n }: Server): boolean {
  let counted = 0;
  while (counted < n) counted++;
  return counted < 9;
}

export function bothSmall(one: Server, other: Server): boolean {
  assert(one.n < 9 && other.n < 9);
  return true;
}

const compare = ({ n }: Server) => strictEqual(n < 9, true);

export const smallOrThrow = (server: Server): boolean => [server].map(compare).length > 0;

export const comparisons = { bothSmall: (one: Server, other: Server) => bothSmall(one, other) };
