/** Summaries of repeated measurements. */

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const below = sorted[Math.floor((sorted.length - 1) / 2)];
  const above = sorted[Math.floor(sorted.length / 2)];
  if (below === undefined || above === undefined) throw new Error("nothing was measured");
  return (below + above) / 2;
}

export const geometricMean = (values: readonly number[]) =>
  Math.exp(values.reduce((sum, each) => sum + Math.log(each), 0) / values.length);
