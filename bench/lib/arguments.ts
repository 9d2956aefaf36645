/** The command line that all benchmarks share. */
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { BenchFailure } from "./failure.ts";

const OPTIONS = {
  row: { type: "string" },
  runs: { type: "string" },
  seed: { type: "string" },
  seconds: { type: "string" },
  against: { type: "string" },
  quick: { type: "boolean" },
  check: { type: "boolean" },
  "save-baseline": { type: "boolean" },
} as const;

export type Option = keyof typeof OPTIONS;
export type Arguments = ReturnType<typeof readArguments>;

/** Throws BenchFailure if an option is invalid, or is not among the accepted ones. */
export function readArguments(args: readonly string[], accepted: readonly Option[]) {
  try {
    const { values, positionals } = parseArgs({ args: [...args], options: OPTIONS, allowPositionals: true });
    const other = Object.keys(values).find((name) => !accepted.includes(name as Option));
    if (other !== undefined) throw new Error(`--${other} does not apply here`);
    return {
      ...values,
      names: positionals,
      row: new RegExp(values.row ?? ""),
      runs: positive("runs", values.runs) ?? (values.quick ? 1 : undefined),
      seed: positive("seed", values.seed),
      seconds: positive("seconds", values.seconds),
      against: values.against === undefined ? undefined : resolve(values.against),
    };
  } catch (failure) {
    const options = accepted.map((name) => `--${name}`).join(", ");
    throw new BenchFailure(`${(failure as Error).message}\nThe options are ${options}. See bench/README.md.`);
  }
}

function positive(name: Option, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`--${name} must be a positive integer, got ${JSON.stringify(text)}`);
}

/** Applies `--row`, and throws BenchFailure if nothing is left. */
export function matching<T>(row: RegExp, all: readonly T[], nameOf: (each: T) => string = String): T[] {
  const found = all.filter((each) => row.test(nameOf(each)));
  if (found.length === 0) throw new BenchFailure(`--row matches none of these:\n${all.map(nameOf).join("\n")}`);
  return found;
}
