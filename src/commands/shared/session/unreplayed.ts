/** Finds the saved failures that a command line includes, but that none of its configurations replays. */

import { type Chosen, placeOf } from "../../../job/chosen.ts";
import { isReplayedBy, isSelected } from "../../../job/saved-failures.ts";
import { baseOf, type SavedFailure } from "../../../trace/saved.ts";
import { partsOf, type Word } from "../cli/model-argument.ts";
import type { Options } from "../cli/options.ts";

export function unreplayedAmong(
  saved: readonly SavedFailure[],
  chosen: readonly Chosen[],
  folder: string,
  options: Options,
): SavedFailure[] {
  const { words, set, near } = options;
  const parts = words.map((word) => partsOf(folder, word));
  const isOne = ({ file, name }: Word) => name !== undefined && (file !== undefined || name.includes("/"));
  if (parts.some(isOne) || Object.keys(set).length > 0 || near !== undefined) return [];
  const models = new Set(chosen.map(({ name }) => baseOf(name)));
  const isAsked = ({ trace }: SavedFailure) =>
    words.length === 0 ||
    models.has(baseOf(trace.model)) ||
    parts.some(({ file }) => file !== undefined && placeOf(folder, file) === trace.file);
  return saved.filter((each) => isAsked(each) && isSelected(each, options) && !isReplayedBy(chosen, each, folder));
}
