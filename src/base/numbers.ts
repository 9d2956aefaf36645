/** Number formatting. */

/**
 * Formats a number with thousands separators. It avoids `Intl`, whose first call takes 10 ms, or 5% of a small check.
 */
export function formatCount(value: number): string {
  const whole = Math.round(value);
  return Number.isSafeInteger(whole) ? addSeparators(String(whole)) : whole.toLocaleString("en-US");
}

export const addSeparators = (digits: string): string => digits.replace(/\B(?=(?:\d{3})+$)/g, ",");

export const isInfinite = (value: unknown): boolean =>
  value === Number.POSITIVE_INFINITY || value === Number.NEGATIVE_INFINITY;

/** Returns a figure of a result, or undefined if it is NaN because the search does not know it. */
export const dropNaN = (figure: number): number | undefined => (Number.isNaN(figure) ? undefined : figure);

export const sum = (values: readonly number[]): number => values.reduce((total, each) => total + each, 0);

/** Formats a count with its noun, as in "1 state" or "2 states". */
export const pluralise = (value: number, noun: string): string =>
  `${formatCount(value)} ${noun}${value === 1 ? "" : "s"}`;

/** Formats a duration, as in "0.04 s", "12.3 s", "4 min 10 s" or "2 h 5 min". */
export function formatSeconds(value: number): string {
  if (value < 9.995) return `${value.toFixed(2)} s`;
  if (value < 99.95) return `${value.toFixed(1)} s`;
  const whole = Math.round(value);
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  return `${formatCount(Math.floor(whole / 3600))} h ${Math.floor((whole % 3600) / 60)} min`;
}

/** Formats a number to three significant digits, as in 12.3k or 4.56M. */
export function formatCompact(value: number): string {
  if (value < 999.5) return String(Math.round(value));
  if (value >= 999.5e9) return value.toExponential(2);
  if (value < 999_500) return `${(value / 1e3).toPrecision(3)}k`;
  if (value < 999.5e6) return `${(value / 1e6).toPrecision(3)}M`;
  return `${(value / 1e9).toPrecision(3)}G`;
}

export const formatMegabytes = (bytes: number): string => `${formatCount(bytes / 1e6)} MB`;
