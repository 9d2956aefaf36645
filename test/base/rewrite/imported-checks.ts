/** Helpers for ineffective-checks.ci.test.ts, which are in a file of their own because an import hides what they do. */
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

export function expectSmall({ n }: Server): void {
  n < 9;
}

export function listLarge(servers: readonly Server[]): string[] {
  const large: string[] = [];
  for (const { n } of servers) if (n > 9) large.push(`${n} is large`);
  return large;
}

/** A function of a protocol, whose logging is not meant as a check. */
export function readCount({ n }: Server): number {
  console.assert(n >= 0);
  return n;
}

export function sumCounts(servers: readonly Server[]): number {
  const log: number[] = [];
  for (const { n } of servers) log.push(n);
  return servers.reduce((sum, { n }) => sum + n, 0);
}

export const fillWith = (list: number[], { n }: Server): boolean => list.fill(n).length > 0;

/** The file that lists it has a function `isSmall`. */
export function checkLocalName(): void {
  const isSmall = Math.min(1, 2) < 9;
  if (!isSmall) throw new Error("large");
}

export const comparisons = { bothSmall: (one: Server, other: Server) => bothSmall(one, other) };

export const alias = smallOrThrow;
