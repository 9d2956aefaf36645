/** Intersects the lines that have changed since a revision with those that a failing run has executed. */
import { groupedBy } from "../../../base/grouped.ts";
import type { ChangedLine, CodeChange, Executed, Moment, Place } from "../../../report/page/code.ts";
import type { CoveredRun } from "./covered-run.ts";
import type { Hunk } from "./hunks.ts";
import { isCommentOrBlank } from "./script-map.ts";

/** An added line with the lines that it replaces, or only deleted lines. */
interface Edit extends Place {
  readonly lines: readonly ChangedLine[];
  hasRun(executed: Executed): boolean;
}

/** The limits on the changes that a report keeps, on the lines of each, and on the length of a line. */
const MOST_CHANGES = 12;
const MOST_LINES = 40;
const MOST_CHARACTERS = 400;

/**
 * Returns the changes that ran, the most relevant first. `differing` starts with the cause, and has all steps that
 * behave differently in the revision, because the cause may be merely the first use of a new feature. The changes of
 * the setup follow those of the cause, since a constant runs in no step. Only if no step is known to differ do the
 * `decisive` steps count, and then all the others.
 */
export function changesRun(
  hunks: ReadonlyMap<string, readonly Hunk[]>,
  { executed, executable }: CoveredRun,
  differing: readonly Moment[],
  decisive: readonly Moment[],
): CodeChange[] {
  const edits = [...hunks].flatMap(([file, own]) => own.flatMap((hunk) => editsOf(file, hunk, executable[file] ?? [])));
  // An edit that has also run in steps that behave as before is more likely to be harmless.
  const alike = executed.filter(({ when }) => typeof when === "number" && !differing.includes(when));
  const usesOf = (group: readonly Edit[]) => Math.min(...group.map(({ hasRun }) => alike.filter(hasRun).length));
  const left = new Set(edits);
  const changesIn = (ran: Executed) => {
    const own = [...left].filter(({ hasRun }) => hasRun(ran));
    for (const edit of own) left.delete(edit);
    const groups = groupedBy(own, (edit) => `${edit.file} ${functionAround(edit, ran)?.line}`);
    return groups.sort((a, b) => usesOf(a) - usesOf(b)).map((group) => changeOf(group, ran));
  };
  const changesAt = (moments: readonly Moment[]) =>
    moments.flatMap((moment) => executed.filter(({ when }) => when === moment).flatMap(changesIn));
  const steps = executed.flatMap(({ when }) => (when === "setup" ? [] : when));
  const leads = differing.length > 0 ? differing : [...decisive, ...steps.toReversed()];
  const first = changesAt(leads.slice(0, 1));
  const others = changesAt(leads.slice(1));
  return [...first, ...changesAt(["setup"]), ...others].slice(0, MOST_CHANGES);
}

function changeOf(edits: readonly Edit[], ran: Executed): CodeChange {
  const first = edits.find(isAdded) ?? (edits[0] as Edit);
  const lines = edits.flatMap((edit) => edit.lines).slice(0, MOST_LINES);
  return { file: first.file, line: first.line, when: ran.when, within: functionAround(first, ran)?.name, lines };
}

const isAdded = ({ lines }: Edit): boolean => lines.some(({ line }) => line !== undefined);

/** Returns the innermost function. Deleted lines may have been the last ones of theirs. */
function functionAround(edit: Edit, { functions }: Executed) {
  const at = isAdded(edit) ? edit.line : edit.line - 1;
  return functions.findLast(({ file, line, lastLine }) => file === edit.file && line <= at && at <= lastLine);
}

const isImport = (text: string): boolean => /^import\b/.test(text);

/** Comments and types are not executable, so a line that has been commented out counts as deleted. */
function editsOf(file: string, hunk: Hunk, executable: readonly number[]): Edit[] {
  const hasLine = ({ lines }: Executed, line = 0) => lines[file]?.includes(line) ?? false;
  const added = hunk.added
    .map((text, at) => ({ text: text.slice(0, MOST_CHARACTERS), line: hunk.line + at }))
    .filter(({ text, line }) => executable.includes(line) && !isImport(text));
  const deleted = hunk.deleted
    .filter((text) => !isImport(text))
    .slice(0, MOST_LINES / 2)
    .map((text) => ({ text: text.slice(0, MOST_CHARACTERS) }));
  if (added.length > 0)
    return added.map((each, at) => ({
      file,
      line: each.line,
      lines: at === 0 ? [...deleted, each] : [each],
      hasRun: (ran) => hasLine(ran, each.line),
    }));
  // If something other than a comment has replaced the lines, they were types too.
  if (deleted.length === 0 || !hunk.added.every(isCommentOrBlank)) return [];
  const neighbours = [executable.findLast((line) => line < hunk.line), executable.find((line) => line >= hunk.line)];
  // The setup runs the line that defines a function, but not the one after it.
  const hasRun = (ran: Executed) =>
    ran.when === "setup"
      ? neighbours.every((line) => line === undefined || hasLine(ran, line))
      : neighbours.some((line) => hasLine(ran, line)) &&
        ran.functions.some(
          (each) => each.file === file && each.line < hunk.line && (neighbours[0] ?? 0) <= each.lastLine,
        );
  return [{ file, line: hunk.line, lines: deleted, hasRun }];
}
