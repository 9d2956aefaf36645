/**
 * Decides which mutants a dismissal (dismissals.ts) covers. A dismissal can name each mutant by its change, as reports
 * show it: `a < b → a <= b`. Unlike a number alone, a change cannot come to mean another mutant when the code is
 * edited.
 */
import { describeMutation } from "../result.ts";
import type { WrittenDismissal } from "./dismissals-file.ts";
import { getEditNumber, type SourceEdit } from "./mutators.ts";

interface DismissedEdits {
  readonly edits: readonly SourceEdit[];
  /** Why the dismissal is stale. It then covers nothing. */
  readonly problem?: string | undefined;
}

/**
 * Normalises the name of a mutant. Reformatting the code must not invalidate a name, and few keyboards have an arrow.
 */
const normalise = (name: string): string => name.replaceAll("->", "→").replaceAll(/\s/g, "");

/**
 * Returns the edits that a dismissal covers. `all` has every edit of the file, so that a name means the same whichever
 * mutants are selected.
 */
export function findDismissedEdits(
  { source, from, to, mutants, problem }: WrittenDismissal,
  all: readonly SourceEdit[],
): DismissedEdits {
  if (source === undefined || problem !== undefined) return { edits: [], problem };
  const onLines = all.filter(({ syntax }) => syntax.line >= from && syntax.line <= to);
  if (mutants === undefined) return { edits: onLines };

  const formatPlain = (edit: SourceEdit) => describeMutation({ ...edit, original: edit.syntax.text }).join(" → ");
  const formatNumbered = (edit: SourceEdit) => `#${getEditNumber(edit, all)} ${formatPlain(edit)}`;
  const edits: SourceEdit[] = [];
  for (const name of mutants) {
    const matches = onLines.filter((edit) =>
      [formatPlain(edit), formatNumbered(edit)].map(normalise).includes(normalise(name)),
    );
    if (matches.length === 0)
      return {
        edits: [],
        problem: `its code has no mutant \`${name}\` (it has ${formatNames(onLines.map(formatPlain))})`,
      };
    if (matches.length > 1) {
      const isOneLine = new Set(matches.map(({ syntax }) => syntax.line)).size === 1;
      const advice = isOneLine
        ? `write one of ${formatNames(matches.map(formatNumbered))}`
        : "dismiss each on its own line";
      return { edits: [], problem: `its code has several mutants \`${name}\` (${advice})` };
    }
    edits.push(...matches);
  }
  return { edits };
}

const formatNames = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ") || "none";
