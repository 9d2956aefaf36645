/** The table of the rows, which marks those that grow too fast. */
import { table } from "../lib/markdown.ts";
import type { Cost } from "../lib/process.ts";
import { median } from "../lib/statistics.ts";
import { count, digits, megabytes } from "../lib/units.ts";
import type { Row } from "./rows.ts";

export const FACTOR = 10;
const MAX_TIME_RATIO = 15;
const MAX_MEMORY_RATIO = 10;

export interface Sample extends Pick<Cost, "cpu" | "rss"> {
  /** Whether the time limit has ended it. */
  readonly isStopped: boolean;
}

export interface MeasuredRow extends Pick<Row, "size" | "growth"> {
  readonly name: string;
  readonly usual: readonly Sample[];
  /** It is empty with `--quick`. */
  readonly large: readonly Sample[];
}

const summarise = (samples: readonly Sample[]): Sample => ({
  cpu: median(samples.map(({ cpu }) => cpu)),
  rss: median(samples.map(({ rss }) => rss)),
  isStopped: samples.some(({ isStopped }) => isStopped),
});

const formatSample = ({ cpu, rss, isStopped }: Sample) =>
  `${isStopped ? "stopped at " : ""}${digits(cpu)} s, ${megabytes(rss)}`;

/** Returns the cells of a row, and whether it is marked. `note` refers to the reason why its work grows faster. */
function formatRow({ name, size: [size, unit], ...samples }: MeasuredRow, note: string) {
  const usual = summarise(samples.usual);
  const start = [name + note, `${count(size)} ${unit}`, formatSample(usual)];
  if (samples.large.length === 0) return { cells: [...start, "", "", ""], isMarked: usual.isStopped };
  const large = summarise(samples.large);
  const [time, memory] = [large.cpu / usual.cpu, large.rss / usual.rss];
  const isSlow = usual.isStopped || large.isStopped || time > MAX_TIME_RATIO;
  const isLarge = memory > MAX_MEMORY_RATIO;
  const formatRatio = (ratio: number, isMarked: boolean) => `${isMarked ? "✗ " : ""}${ratio.toFixed(1)}`;
  const cells = [...start, formatSample(large), formatRatio(time, isSlow), formatRatio(memory, isLarge)];
  return { cells, isMarked: isSlow || isLarge };
}

export function formatReport(measured: readonly MeasuredRow[]): string {
  const reasons = [...new Set(measured.flatMap(({ growth }) => growth ?? []))];
  const rows = measured.map((row) => formatRow(row, row.growth ? ` (${reasons.indexOf(row.growth) + 1})` : ""));
  const titles = ["feature", "usual size", "at that size", "at ten times", "time ratio", "memory ratio"];
  const marked = rows.filter(({ isMarked }) => isMarked).length;
  const limits = `more than ${MAX_TIME_RATIO} times the time or ${MAX_MEMORY_RATIO} times the memory`;
  const notes = reasons.map((reason, at) => `${at + 1}. ${reason}`).join("\n");
  return [
    table(
      titles,
      rows.map(({ cells }) => cells),
    ),
    `✗ marks a row that takes ${limits}, or was stopped: ${marked} of ${rows.length}.`,
    ...(notes === "" ? [] : ["In the numbered rows, the work itself grows faster than the size:", notes]),
  ].join("\n\n");
}
