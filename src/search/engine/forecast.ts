/**
 * Forecasts the size of a breadth-first search from the sizes of its levels so far. The factor by which levels grow
 * falls from one to the next, as the model runs into its bounds. Early in a search, a forecast can be a hundred times
 * too high, so it may only decide which engine gets to run, never a verdict.
 */

/** The growth factor is multiplied by something in this range at each level. Both ends come from the bundled models. */
const FASTEST_DECLINE = 0.9;
const SLOWEST_DECLINE = 0.96;

/** Returns the factor by which the last level exceeds the one before it. */
export function computeGrowth(levels: readonly number[]): number {
  const [previous, last] = levels.slice(-2);
  return previous === undefined || last === undefined ? 1 : last / Math.max(1, previous);
}

/**
 * Returns the expected total size of the next `count` levels, or of all that remain. `branching` caps the growth
 * factor. It is the number of new states per expanded state in the part of the last level that has been expanded.
 */
export function forecastSize(
  levels: readonly number[],
  count = Number.POSITIVE_INFINITY,
  branching = Number.POSITIVE_INFINITY,
): number {
  let growth = computeGrowth(levels);
  const growthTwoLevelsAgo = computeGrowth(levels.slice(-4, -2));
  const observedDecline = Math.sqrt(growth / growthTwoLevelsAgo) || 0;
  const decline = Math.max(FASTEST_DECLINE, Math.min(observedDecline, SLOWEST_DECLINE));
  let size = levels.at(-1) ?? 0;
  let total = 0;
  for (let remaining = count; remaining > 0 && size >= 1 && Number.isFinite(size); remaining--) {
    growth = Math.min(growth * decline, branching);
    size *= growth;
    total += size;
  }
  return total;
}
