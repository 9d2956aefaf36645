/** Chooses where a starter goes, so that the project's own patterns test and type-check it. */
import { posix } from "node:path";
import type { Starter } from "./starters.ts";
import type { TestPatterns } from "./test-patterns.ts";
import type { TypeCheck } from "./type-check.ts";

export interface Placement {
  readonly directory: string;
  readonly model: string;
  readonly test: string;
}

/** Directories for tests that a regular expression may name, from which no directory can be read. */
const USUAL = ["test", "tests", "__tests__", "src"];

/** `endings` are the file extensions that the test may have, best first. A file that fits nowhere keeps its place. */
export function placementOf(
  starter: Starter,
  endings: readonly string[],
  { directories, runs = () => false }: TestPatterns,
  types: TypeCheck,
): Placement {
  // A build would delete what is written into its output.
  const isSource = (path: string) => !["dist", "build", types.outDir].some((out) => `${path}/`.startsWith(`${out}/`));
  const testsIn = (places: readonly string[]) =>
    places.flatMap((place) =>
      ["test", "spec"].flatMap((kind) => endings.map((end) => posix.join(place, `${starter.model}.${kind}.${end}`))),
    );
  const isRun = (path: string) => isSource(path) && runs(path) && !types.rejects(path);
  const homes = ["", ...types.directories, ...directories]
    .filter(isSource)
    .map((base) => posix.join(base, starter.directory));
  const modelIn = (home: string) => `${home}/${starter.model}.ts`;
  const checked = homes.filter((home) => types.checks(modelIn(home)) && !types.rejects(modelIn(home)));
  const directory = checked.find((home) => testsIn([home]).some(isRun)) ?? checked[0] ?? starter.directory;
  const elsewhere = [...directories, ...USUAL].flatMap((base) => [base, posix.join(base, starter.directory)]);
  const test = testsIn([directory, `${directory}/__tests__`, ...elsewhere]).find(isRun);
  return { directory, model: modelIn(directory), test: test ?? `${directory}/${starter.model}.test.${endings[0]}` };
}
