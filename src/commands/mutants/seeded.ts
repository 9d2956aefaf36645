/** The first part of `synod mutants`: which properties catch each seeded bug, and whether any flags a control. */
import { type Effort, isAsItShould, type MadeRow, type Mutant, madeRow, mutantsOf } from "../../measure/mutants.ts";
import { mutantText, nameWidth } from "../../report/mutants.ts";
import type { MutantsRun } from "../../report/mutation/run.ts";
import { awaitSignal } from "../exit.ts";
import type { Options } from "../options.ts";
import { type Entry, modelsIn, nameOf } from "../selection.ts";
import { type OnProgress, StatusLine } from "../status-line.ts";
import { layoutOf, type Terminal } from "../terminal.ts";
import { sideBySide } from "../threads/side-by-side.ts";

const EFFORT: Effort = { maxStates: 200_000, chances: { seeds: 3, runs: 100_000 } };
const FULL_EFFORT: Effort = { maxStates: 2_000_000, chances: { seeds: 20, runs: 100_000 } };

/** What a worker thread needs in order to select the same seeded bugs. */
export interface SeededInput {
  readonly folder: string;
  readonly words: readonly string[];
  readonly share: readonly number[];
  readonly effort: Effort;
}

/** Checks the seeded bugs whose indices are in `share`, and prints each row as soon as it is known. */
export async function checkSeeded(
  terminal: Terminal,
  options: Options,
  all: readonly Mutant[],
  share: readonly number[],
  until: number,
): Promise<Pick<MutantsRun, "seeded" | "unfinished">> {
  const { folder, signal } = terminal;
  const { words, full, quiet, limits } = options;
  const mutants = share.map((at) => all[at] as Mutant);
  const { chances, maxStates } = full ? FULL_EFFORT : EFFORT;
  const effort: Effort = { chances, maxStates: limits.maxStates ?? maxStates, until, maxMemory: limits.maxMemory };
  const rows: (MadeRow | null)[] = all.map(() => null);
  const unfinished: string[] = [];
  const status = new StatusLine(terminal, quiet);
  const print = rowPrinter(terminal, options, mutants);
  const data: SeededInput = { folder, words, share, effort };
  const make = (at: number, onProgress: OnProgress) => madeRow(mutants[at] as Mutant, effort, { signal, onProgress });
  const work = sideBySide(signal, workersFor(options), { pieces: mutants.length, data, make });
  try {
    for (const [at, { name }] of mutants.entries()) {
      const made = Date.now() < until ? await work.piece(at, (...news) => status.cover(name, ...news)) : undefined;
      status.clear();
      await awaitSignal(signal);
      if (signal.aborted) break;
      if (made === undefined || made.stoppedBy !== undefined) {
        unfinished.push(`${name} (${made?.stoppedBy ?? "time"} limit)`);
        continue;
      }
      rows[share[at] as number] = made;
      print(made);
    }
  } finally {
    status.clear();
    await work.end();
  }
  return { seeded: rows, ...(unfinished.length > 0 && { unfinished }) };
}

/** The memory limit applies to the whole process, so concurrent searches would affect each other's results. */
export const workersFor = ({ workers, limits }: Options) => (limits.maxMemory === undefined ? workers : 1);

/** Returns a function that prints a row, aligned with the others. */
export function rowPrinter(terminal: Terminal, options: Options, all: readonly { readonly name: string }[]) {
  const column = nameWidth(all.map(({ name }) => name));
  return ({ row }: MadeRow): void => {
    if (options.isText && !(options.quiet && isAsItShould(row)))
      terminal.stdout.write(`${mutantText(row, column, layoutOf(terminal, options))}\n`);
  };
}

/** Returns the named seeded bugs and controls, or all of those in the named models. */
export function seededIn(entries: readonly Entry[]): readonly Mutant[] {
  return modelsIn(entries).flatMap((model) => {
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
}
