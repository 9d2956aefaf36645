/** Tests whether a failure needs one hunk of a change, on a copy of the working tree in which that hunk is undone. */
import { mkdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import type { Checkable } from "../../../modelling/define/model.ts";
import { createCatchingSystem } from "../../../modelling/trace/catching-system.ts";
import { resolveTraceSubject } from "../../../modelling/trace/exception.ts";
import { reproduces } from "../../../modelling/trace/reproduces.ts";
import { toPathInCopy } from "./copy.ts";
import type { FailedRun } from "./covered-run.ts";
import { computeFate } from "./exceptions.ts";
import type { FileHunk } from "./executed-changes.ts";
import { readSourceLines } from "./script-map.ts";

/** Brings the changed files in a copy of the revision up to date, except for one hunk. All paths are absolute. */
export function applyOtherChanges(copy: string, changed: readonly string[], { file, line, added, deleted }: FileHunk) {
  const undone = readSourceLines(file).toSpliced(line - 1, added.length, ...deleted);
  for (const path of changed) {
    const stats = statSync(path, { throwIfNoEntry: false });
    // A submodule is listed beside its files.
    if (stats?.isDirectory()) continue;
    const target = toPathInCopy(copy, path);
    mkdirSync(dirname(target), { recursive: true });
    if (realpathSync(dirname(target)) !== dirname(target)) throw new Error(`${target} leads out of the copy`);
    rmSync(target, { force: true });
    if (stats !== undefined) writeFileSync(target, path === file ? undone.join("\n") : readFileSync(path));
  }
}

/**
 * Returns whether a run fails in `current` but not in `undone`. An exception proves nothing, since the rest of the
 * change may depend on the hunk, and neither does a renamed action. Both are held to today's property, so
 * that undoing that is no fix.
 */
export function removesFailure(current: Checkable, undone: Checkable, trace: FailedRun): boolean {
  if (hasOwnAction(current, undone) && hasOwnAction(undone, current)) return false;
  const { property } = resolveTraceSubject(current, trace);
  const fails = ({ system }: Checkable) =>
    reproduces(resolveTraceSubject({ ...current, system }, trace).model.system, [property], trace);
  return !fails(undone) && computeFate(createCatchingSystem(undone.system), trace) !== "throws" && fails(current);
}

const hasOwnAction = (one: Checkable, other: Checkable): boolean =>
  one.system.actions.some((name) => !other.system.actions.includes(name));
