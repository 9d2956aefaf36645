/** Counts the calls of `Math.random` and `Date.now`, so that the audit can sample the steps that make one. */

let calls = 0;

/** Returns the number of such calls within `countingAmbientCalls` so far. */
export const ambientCalls = (): number => calls;

export function countingAmbientCalls<Result>(run: () => Result): Result {
  const [random, now] = [Math.random, Date.now];
  const counted = (original: () => number) => () => {
    calls++;
    return original();
  };
  Math.random = counted(random);
  Date.now = counted(now);
  try {
    return run();
  } finally {
    Math.random = random;
    Date.now = now;
  }
}
