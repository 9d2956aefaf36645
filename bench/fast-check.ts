/**
 * Measures `schedules`, the fast-check arbitrary. `speed` and `bugs` use `dist/`, so build it first.
 *
 * Usage: `node --conditions=synod-source --import tsx bench/fast-check.ts [COMMAND] [--seeds N] [--row PATTERN]`
 *
 *   speed [--seconds 1.5]              steps per CPU second, against `simulate` (the default command)
 *   bugs [--against DIR] [--runs 100]  how often the seeded bugs of replicated-log are found, also by another checkout
 *   shrinking                          the lengths of the printed traces
 */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { BenchFailure } from "./failure.ts";
import { countBugs } from "./fast-check/bugs.ts";
import { measureShrinking } from "./fast-check/shrinking.ts";
import { measureSpeed } from "./fast-check/speed.ts";
import { ROOT } from "./root.ts";

/** Seeds from this one on have not been used for tuning. */
const FIRST_SEED = 1001;

const { values: options, positionals } = parseArgs({
  options: {
    seeds: { type: "string" },
    row: { type: "string", default: "" },
    seconds: { type: "string", default: "1.5" },
    runs: { type: "string", default: "100" },
    against: { type: "string" },
  },
  allowPositionals: true,
});

function positiveInteger(name: string, text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new BenchFailure(`--${name} must be a positive integer`);
}

const [command = "speed"] = positionals;
const row = new RegExp(options.row);
const count = positiveInteger("seeds", options.seeds ?? (command === "shrinking" ? "3" : "9"));
const seeds = Array.from({ length: count }, (_, at) => FIRST_SEED + at);
const seconds = Number(options.seconds);
if (!(seconds > 0)) throw new BenchFailure("--seconds must be a positive number");
const roots = options.against === undefined ? [ROOT] : [ROOT, resolve(options.against)];

if (command === "speed") await measureSpeed(seeds, seconds, row);
else if (command === "bugs") await countBugs(roots, seeds, positiveInteger("runs", options.runs), row);
else if (command === "shrinking") measureShrinking(count, row);
else throw new BenchFailure(`there is no command ${command}`);
