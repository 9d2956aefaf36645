// Parsing numbers as users type them. Input is either parsed as intended or rejected with a hint.
import { expect, test } from "vitest";
import { readCount, readMemorySize, readSeconds } from "../../../../src/commands/shared/cli/quantity.ts";

const typed: readonly (readonly [text: string, read: typeof readCount, value: number])[] = [
  ["5000", readCount, 5000],
  ["1,000,000", readCount, 1e6],
  ["1.000.000", readCount, 1e6],
  ["1 000 000", readCount, 1e6],
  ["1_000_000", readCount, 1e6],
  ["1'000'000", readCount, 1e6],
  ["10,00,000", readCount, 1e6],
  ["1.000", readCount, 1000],
  ["1,000", readCount, 1000],
  ["5000.0", readCount, 5000],
  ["1e6", readCount, 1e6],
  ["10k", readCount, 10_000],
  ["1,5M", readCount, 1_500_000],
  ["1.5M", readCount, 1_500_000],
  ["2.01M", readCount, 2_010_000],
  ["2GB", readMemorySize, 2e9],
  ["2 GB", readMemorySize, 2e9],
  ["2GiB", readMemorySize, 2 ** 31],
  ["1,5G", readMemorySize, 1.5e9],
  ["1.234,5M", readMemorySize, 1234.5e6],
  ["1,234.5M", readMemorySize, 1234.5e6],
  ["30", readSeconds, 30],
  ["1,5", readSeconds, 1.5],
  ["0,125", readSeconds, 0.125],
  ["12.345", readSeconds, 12.345],
  ["1,5h", readSeconds, 5400],
  ["2 min", readSeconds, 120],
  // Ambiguous input follows the English convention, because scripts rely on that.
  ["1,500", readSeconds, 1500],
  ["1.500M", readMemorySize, 1.5e6],
  ["1,500M", readMemorySize, 1.5e9],
  ["1,250k", readCount, 1_250_000],
  ["1.250k", readCount, 1250],
];

test.each(typed)("parses %s", (text, read, value) => {
  expect(read([text], "option")).toBe(value);
});

const refused: readonly (readonly [text: string, read: typeof readCount, hint: string])[] = [
  ["500", readMemorySize, "Expected a size such as 500M or 4G."],
  ["1.5", readCount, "Expected a positive integer, such as 5000, 200k or 3M."],
  ["1.2.3", readCount, "Expected a positive integer, such as 5000, 200k or 3M."],
  ["1,2,3", readSeconds, "Expected a time such as 30, 90s, 5m or 2h."],
  ["1h30", readSeconds, "Expected a time such as 30, 90s, 5m or 2h."],
  ["5constructor", readSeconds, "Expected a time such as 30, 90s, 5m or 2h."],
  ["-5", readSeconds, "Expected a time such as 30, 90s, 5m or 2h."],
  ["", readCount, "Expected a positive integer, such as 5000, 200k or 3M."],
];

test.each(refused)("rejects %s and suggests the correct form", (text, read, hint) => {
  expect(() => read([text], "option")).toThrow(expect.objectContaining({ code: "SYN004", hint }));
});
