/** `npm run fuzz -- [--time 1h] [--seed N] [KIND…]` runs the differential tests on new cases. */
import { randomInt } from "node:crypto";
import { parseArgs } from "node:util";
import { COUNT, TIME } from "../../src/commands/quantity.ts";
import { reasonOf } from "../../src/errors.ts";
import { CASES } from "../differential/fixed-cases.ts";
import { comparisonOf, kinds } from "../differential/kinds.ts";
import { type Fuzzing, fuzz } from "./fuzz.ts";

const USAGE_ERROR = 2;

function fuzzingFromArguments(): Fuzzing {
  const { values, positionals } = parseArgs({
    options: { time: { type: "string", multiple: true }, seed: { type: "string", multiple: true } },
    allowPositionals: true,
  });
  const selected = positionals.length > 0 ? positionals : Object.keys(kinds);
  return {
    comparisons: new Map(selected.map((kind) => [kind, comparisonOf(kind)])),
    seed: COUNT(values.seed ?? [], "seed") ?? randomInt(1, 2 ** 30),
    seconds: TIME(values.time ?? [], "time"),
    directory: CASES,
    print: console.log,
    now: process.uptime,
  };
}

async function main(): Promise<number> {
  let fuzzing: Fuzzing;
  try {
    fuzzing = fuzzingFromArguments();
  } catch (failure) {
    console.error(reasonOf(failure));
    return USAGE_ERROR;
  }
  return await fuzz(fuzzing);
}

process.exitCode = await main();
