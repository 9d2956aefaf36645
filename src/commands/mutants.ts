/** `synod mutants`: determines which properties catch each seeded bug, and checks that none flags a harmless change. */
import { join, resolve } from "node:path";
import { SynodError } from "../errors.ts";
import {
  catchesOf,
  type Effort,
  isAsItShould,
  type MatrixRow,
  type Mutant,
  madeRow,
  mutantsOf,
} from "../measure/mutants.ts";
import { documentText } from "../report/json.ts";
import { matrixEnding, matrixMarkdown, mutantText, nameWidth } from "../report/mutants.ts";
import { writeWhole } from "../trace/trace-file.ts";
import { awaitSignal, EXIT, exitBy } from "./exit.ts";
import type { Options } from "./options.ts";
import { entriesFor, modelsIn, nameOf } from "./selection.ts";
import { type OnProgress, StatusLine } from "./status-line.ts";
import { layoutOf, type Terminal } from "./terminal.ts";
import { sideBySide } from "./threads/side-by-side.ts";

const EFFORT: Effort = { maxStates: 200_000, chances: { seeds: 3, runs: 100_000 } };
const FULL_EFFORT: Effort = { maxStates: 2_000_000, chances: { seeds: 20, runs: 100_000 } };

/**
 * The file for the full table. A partial table is written to a separate file so that it does not replace the full one.
 */
const WHOLE = "mutants.md";
const PART = "mutants.part.md";

export async function mutantsCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, signal, stdout } = terminal;
  const { words, full, quiet, workers, limits, isText } = options;
  const mutants = await chosenMutants(folder, words);
  const layout = layoutOf(terminal, options);
  const column = nameWidth(mutants.map(({ name }) => name));
  const { chances, maxStates } = full ? FULL_EFFORT : EFFORT;
  const effort: Effort = { chances, maxStates: limits.maxStates ?? maxStates };
  const rows: MatrixRow[] = [];
  const properties = new Set<string>();
  const status = new StatusLine(terminal, quiet);
  const data: MutantInput = { folder, words, effort };
  const make = (at: number, onProgress: OnProgress) => madeRow(mutants[at] as Mutant, effort, { signal, onProgress });
  const work = sideBySide(signal, workers, { pieces: mutants.length, data, make });
  try {
    for (const [at, { name }] of mutants.entries()) {
      const { row, properties: looked } = await work.piece(at, (...news) => status.cover(name, ...news));
      status.clear();
      await awaitSignal(signal);
      if (signal.aborted) break;
      rows.push(row);
      for (const property of looked) properties.add(property);
      if (isText && !(quiet && isAsItShould(row))) stdout.write(`${mutantText(row, column, layout)}\n`);
    }
  } finally {
    status.clear();
    await work.end();
  }
  const matrix = { rows, catches: catchesOf([...properties], rows) };
  const isFine = rows.every(isAsItShould);
  const exitCode = signal.aborted ? exitBy(signal.reason) : isFine ? EXIT.held : EXIT.violated;
  const isApart = rows.length > 0 && !(quiet && isFine);
  const extent = `interrupted after ${rows.length} of ${mutants.length}`;
  if (isText) stdout.write(`${isApart ? "\n" : ""}${signal.aborted ? extent : matrixEnding(matrix, layout)}\n`);
  else stdout.write(documentText({ command: "mutants", exitCode, ...matrix }));
  if (signal.aborted) return exitCode;
  const file = join(options.out, words.length === 0 ? WHOLE : PART);
  writeWhole(resolve(folder, file), matrixMarkdown(matrix));
  if (isText && !quiet) stdout.write(`table: ${file}\n`);
  return exitCode;
}

/** What a worker thread needs in order to select the same mutants. */
export type MutantInput = { readonly folder: string; readonly words: readonly string[]; readonly effort: Effort };

/** Returns the named mutants, or all mutants of the named models. Throws SYN005 if there are none. */
export async function chosenMutants(folder: string, words: readonly string[]): Promise<readonly Mutant[]> {
  const entries = await entriesFor(folder, words);
  const mutants = modelsIn(entries).flatMap((model) => {
    const all = mutantsOf(model);
    const named = entries
      .filter((entry) => entry.model === model)
      .map((entry) => all.find(({ name }) => entry.configuration !== undefined && name === nameOf(entry)));
    const unsearchable = model.configurations
      .filter(({ simulateOnly }) => simulateOnly)
      .map(({ name }) => nameOf({ model, configuration: name }));
    // Naming a configuration that is not a mutant selects all mutants of its model that can be searched.
    const isWhole = named.includes(undefined);
    return all.filter((mutant) => named.includes(mutant) || (isWhole && !unsearchable.includes(mutant.name)));
  });
  if (mutants.length > 0) return mutants;
  throw new SynodError("noModels", `there are no seeded bugs${words.length > 0 ? ` in ${words.join(", ")}` : ""}`, {
    hint: "A seeded bug is a configuration that expects a violation; `synod list` lists them all.",
  });
}
