/** The benchmark's command line. */
import { parseArgs } from "node:util";
import { BenchFailure } from "./failure.ts";

export const HELP = `npm run bench -- [options]

  --quick           run only the small rows, once each
  --runs N          measured runs per checker (default: 5); a checker that
                    takes more than a minute runs once
  --row TEXT        run only the rows whose name contains TEXT
  --growth          also run the scaling benchmark and plot it
  --check           compare with bench/baseline.json; exit 1 on a regression
  --save-baseline   update the baseline for the rows that were run

Writes reports/bench.md, reports/bench.json and, with --growth,
reports/growth.svg. Rows measured earlier on the same day are kept. To update
the committed report, run "npm run reports bench".
`;

export interface Options {
  readonly isQuick: boolean;
  readonly runs: number;
  readonly row: string;
  readonly growth: boolean;
  readonly check: boolean;
  readonly saveBaseline: boolean;
  readonly help: boolean;
}

/** Throws BenchFailure if the arguments are invalid. */
export function readOptions(args: readonly string[]): Options {
  const { values } = parsed(args);
  const isQuick = values.quick ?? false;
  return {
    isQuick,
    runs: positive("runs", values.runs ?? (isQuick ? "1" : "5")),
    row: values.row ?? "",
    growth: values.growth ?? false,
    check: values.check ?? false,
    saveBaseline: values["save-baseline"] ?? false,
    help: values.help ?? false,
  };
}

function parsed(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      options: {
        quick: { type: "boolean" },
        runs: { type: "string" },
        row: { type: "string" },
        growth: { type: "boolean" },
        check: { type: "boolean" },
        "save-baseline": { type: "boolean" },
        help: { type: "boolean", short: "h" },
      },
    });
  } catch (failure) {
    throw new BenchFailure(`${(failure as Error).message}\n\n${HELP}`);
  }
}

function positive(name: string, text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new BenchFailure(`--${name} must be a positive integer, got ${JSON.stringify(text)}`);
}
