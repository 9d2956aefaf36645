// Normalizes output so that it can be compared across runs.
import { join, relative } from "node:path";

const fixtures = join(import.meta.dirname, "fixtures");

/** The lines that a command prints only if it is slow or the machine is busy. */
const PROGRESS = [
  // Searches and random runs.
  /^\S+ {2}.* [\d,]+ MB {2}.*\n/gm,
  /^\S+ {2}.* of [\d,]+ (?:done|mutants) {2}.*\n/gm,
  /^\S+ {2}shrinking a failure {2}.*\n/gm,
  // Source mutants.
  /^(?:checking the unchanged model|trying the commands of proven holes|survives|proven) {2}.*\n/gm,
  /^checking [\d,]+ source mutants?, .*\n/gm,
];

export const withoutProgress = (text: string): string => PROGRESS.reduce((rest, line) => rest.replace(line, ""), text);

/** Masks everything that varies between runs: times, rates, memory, threads, the directory and the version. */
export function settled(text: string, folder: string): string {
  return withoutProgress(text)
    .replaceAll(folder, "/project")
    .replaceAll(`${relative(folder, fixtures)}/`, "")
    .replaceAll(/(?<=pass its file: )\S+(?=\/dist\/)/g, "node_modules/synod")
    .replaceAll(/\b\d+\.\d+ s\b/g, "0.00 s")
    .replaceAll(/[\d.]+[kMG]? (states|steps)\/s/g, "N $1/s")
    .replaceAll("0.00 s on several threads", "0.00 s")
    .replaceAll(/[\d,]+ MB/g, "N MB")
    .replaceAll(/(Expected|Unexpected|Unterminated|Bad) [^\n]*?JSON at position \d+(?: \(line \d+ column \d+\))?/g, "…")
    .replaceAll(/"(seconds|statesPerSecond|stepsPerSecond|memory)": [\d.e-]+/g, '"$1": 0')
    .replaceAll(/ time="[\d.]+"/g, ' time="0"')
    .replaceAll(/synod \d+\.\d+\.\d+[\w.-]*/g, "synod 0.0.0");
}
