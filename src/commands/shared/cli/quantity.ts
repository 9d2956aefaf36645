/**
 * Parses quantities such as `1,5`, `1.000.000`, `200k` and `2 GB`. A comma is the thousands separator in some locales
 * and the decimal separator in others. Ambiguous numbers follow the English convention.
 */
import { createParameterError } from "../../../errors.ts";

/** Returns a parser for the last value given for an option. The parser throws SYN004 if `parse` returns undefined. */
export function createValueReader<Value>(expected: string, parse: (text: string) => Value | undefined) {
  return (given: readonly string[], name: string): Value | undefined => {
    const text = given.at(-1);
    if (text === undefined) return undefined;
    const value = parse(text);
    if (value !== undefined) return value;
    const hint = `Expected ${expected}.`;
    throw createParameterError(`--${name} cannot be ${JSON.stringify(text)}`, hint);
  };
}

const THOUSANDS = { k: 1e3, m: 1e6, g: 1e9 };
const BYTES = { ...THOUSANDS, kb: 1e3, mb: 1e6, gb: 1e9, kib: 2 ** 10, mib: 2 ** 20, gib: 2 ** 30 };

export const readCount = createQuantityReader("a positive integer, such as 5000, 200k or 3M", THOUSANDS, {
  isWhole: true,
});
/** Parses a size in bytes. Sizes below a megabyte are rejected, on the assumption that the unit was forgotten. */
export const readMemorySize = createQuantityReader("a size such as 500M or 4G", BYTES, { least: 1e6 });
/** Parses a duration in seconds. */
export const readSeconds = createQuantityReader("a time such as 30, 90s, 5m or 2h", {
  s: 1,
  sec: 1,
  m: 60,
  min: 60,
  h: 3600,
});

/** `units` maps each lower-case unit to its multiplier. */
function createQuantityReader(
  expected: string,
  units: Readonly<Record<string, number>>,
  { least = 0, isWhole = false } = {},
) {
  return createValueReader(expected, (text) => {
    const [, digits = "", unit = ""] = /^(.*\d)\s*([a-z]*)$/i.exec(text.trim()) ?? [];
    const factor = unit === "" ? 1 : Number(units[unit.toLowerCase()]);
    const exact = parseNumber(digits.replaceAll(/[_'’\s]/g, ""), isWhole && unit === "") * factor;
    // Correct for floating-point error: 2.01 * 1e6 is slightly less than 2,010,000.
    const value = Math.abs(exact - Math.round(exact)) < 1e-9 * exact ? Math.round(exact) : exact;
    return value > 0 && value >= least && (!isWhole || Number.isInteger(value)) ? value : undefined;
  });
}

/** Parses digits that may contain dots and commas. A count cannot have a fractional part. */
function parseNumber(digits: string, isCount: boolean): number {
  // The thousands separator, if the digits are grouped as in 1,000,000 or 1.000,5.
  const separator = /^[1-9]\d{0,2}([.,])(?:\d{2,3}\1)*\d{3}(?:(?!\1)[.,]\d+)?$/.exec(digits)?.[1];
  const isDecimal = /^\d+(?:[.,]\d+)?(?:e\d)?$/i.test(digits);
  // `1,500` is always 1500. `1.500` is 1500 only as a count, and is otherwise 1.5.
  const isGrouped = separator !== undefined && (separator === "," || isCount || !isDecimal);
  if (isGrouped) return Number(digits.replaceAll(separator, "").replace(",", "."));
  return isDecimal ? Number(digits.replace(",", ".")) : Number.NaN;
}
