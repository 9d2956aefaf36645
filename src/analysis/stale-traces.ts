/** Tells fixed saved failures from those that would pass even if their bugs were still there. */
import { warning } from "../base/warning.ts";
import { type Warned, withMoreWarnings } from "../define/accepted-warnings.ts";
import type { Checkable } from "../define/model.ts";
import { keptName } from "../trace/kept.ts";
import { faultsWithoutBudget, namesOnlyIn } from "../trace/renamed.ts";
import { guardsNothing, type Retried, type SavedFailure } from "../trace/saved.ts";
import { isPartial } from "./conclusion.ts";
import { type CheckResult, isUnfinished } from "./result.ts";

type Result = Pick<CheckResult, "name" | "changed"> & Warned & { readonly verdict: string };

/** Marks saved runs that no longer replay as fixed, if the property held in an exhaustive search with their faults. */
export function settledBy(
  result: CheckResult,
  { system }: Pick<Checkable, "system">,
  retried: readonly Retried[],
  saved: readonly SavedFailure[],
): readonly Retried[] {
  if (isPartial(result)) return retried;
  const held = heldIn(result);
  const hasFaultsOf = (path: string) =>
    saved.every((each) => each.path !== path || faultsWithoutBudget(system, each.trace).length === 0);
  return retried.map((each) => {
    const { path, property, outcome } = each;
    return outcome === "lost" && held.includes(property) && hasFaultsOf(path)
      ? { path, property, outcome: "fixed" }
      : each;
  });
}

const heldIn = ({ properties }: CheckResult) =>
  properties.filter(({ status }) => status === "held").map(({ name }) => name);

/** Returns the saved failures that a search does not make up for, because it was not exhaustive. */
export function uncoveredBy(result: CheckResult, retried: readonly Retried[]): readonly Retried[] {
  if (isPartial(result) || result.replayOf !== undefined) return retried;
  if (!isUnfinished(result)) return [];
  const held = heldIn(result);
  return retried.filter(({ property }) => !held.includes(property));
}

/**
 * Adds a warning for each saved failure that guards nothing, unless a violation leaves no doubt about the verdict.
 * `model` is undefined if it could not be built.
 */
export function withStaleTraces<Of extends Result>(
  result: Of,
  model: Pick<Checkable, "acceptWarnings"> | undefined,
  uncovered: readonly Retried[],
  saved: readonly SavedFailure[],
): Of {
  if (result.verdict === "violated") return result;
  const own = saved.filter((each) => belongsTo(result, each)).map(({ path }) => path);
  const stale = uncovered.filter((each) => guardsNothing(each) && own.includes(each.path));
  const name = model === undefined ? "trace-without-model" : "stale-trace";
  const added = stale.map((each) => warning(name, [keptName(each.path)], sentenceOn(each)));
  return withMoreWarnings(result, added, model?.acceptWarnings);
}

/** A trace is also tried with every value of a newer parameter, but it need not fit any except the default. */
function belongsTo({ name, changed = {} }: Result, { trace }: SavedFailure): boolean {
  return name === trace.model || namesOnlyIn(changed, trace.parameters).length === 0;
}

function sentenceOn(retried: Retried): string {
  const missing = retried.outcome === "lost" ? retried.missing : undefined;
  const reason = missing === undefined ? "the runs near it are vacuous" : `it needs ${missing}, which was not found`;
  return `${retried.path} guards nothing: ${reason}. Update the trace, or delete it`;
}
