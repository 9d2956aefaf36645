/** Replaces the scheduler's policy, so that small models go through the turns that large ones do. */
import { type MethodName, type SchedulerOutlook, SharePolicy } from "../../src/check/shares.ts";

/**
 * While `checking` runs, gives the turns to the methods in the order of `pattern`, whose last entry is repeated. The
 * explicit search takes the turns of a method that has ended.
 */
export async function withTurns<Result>(
  pattern: readonly MethodName[],
  checking: () => Promise<Result>,
  onTurn: (turn: number) => unknown = () => {},
): Promise<Result> {
  const { computeShares } = SharePolicy.prototype;
  let turn = 0;
  SharePolicy.prototype.computeShares = (outlook: SchedulerOutlook) => {
    onTurn(turn);
    const wanted = pattern[Math.min(turn++, pattern.length - 1)] ?? "explicit";
    return { explicit: 0, diagrams: 0, random: 0, [outlook[wanted] === undefined ? "explicit" : wanted]: 1 };
  };
  try {
    return await checking();
  } finally {
    SharePolicy.prototype.computeShares = computeShares;
  }
}

export const times = (count: number, ...pattern: readonly MethodName[]): MethodName[] =>
  Array.from({ length: count }, () => pattern).flat();
