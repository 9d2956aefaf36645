/** What the parts of the benchmark have in common: their settings and the format of their results. */
import type { Workload } from "./load.ts";

/** See the options in bench/extras/log.ts. */
export interface Settings {
  /** An empty directory for the servers' data. */
  readonly folder: string;
  readonly etcd: string;
  readonly against: string;
  readonly rounds: number;
  readonly time: number;
  readonly rows: readonly Workload[];
  readonly requests: number;
  readonly watch: number;
  readonly keys: readonly number[];
  readonly megabytes: number;
  readonly load: number;
}

export const medianOf = (numbers: readonly number[]) =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1] as number;

/** Formats the median and the range. */
export const spreadOf = (numbers: readonly number[]) =>
  `${medianOf(numbers).toFixed(0)} (${Math.min(...numbers).toFixed(0)} to ${Math.max(...numbers).toFixed(0)})`;

export const printRow = (...cells: readonly (string | number)[]) => console.log(`| ${cells.join(" | ")} |`);

/** Prints the head of a Markdown table, whose first column has names. */
export function printHead(...titles: readonly string[]): void {
  printRow(...titles);
  printRow(...titles.map((_, at) => (at === 0 ? "---" : "---:")));
}
