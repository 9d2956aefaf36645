/** `--with FILE`: adds the properties that a file exports to the selected models. */
import { resolve } from "node:path";
import { type Addition, isModel, isProperty, type Model } from "../define/model.ts";
import type { Parameters } from "../define/parameters.ts";
import { SynodError } from "../errors.ts";
import { moduleExports } from "./models.ts";

export type Additions = readonly Addition<Parameters, unknown>[];

/** Returns the properties that the files export. Throws SYN005 if a file has none. */
export async function additionsIn(folder: string, files: readonly string[]): Promise<Additions> {
  const all: Additions[number][] = [];
  for (const file of files) all.push(...(await exportedBy(folder, file)));
  // One file may export a property both alone and in an array, or re-export those of another file.
  return [...new Set(all)];
}

export function withAdditions(model: Model, additions: Additions): Model {
  return additions.length === 0 ? model : model.withProperties(...additions);
}

/** Other exports are ignored, since they may be helpers. Only the default export can be a function of parameters. */
async function exportedBy(folder: string, file: string): Promise<Additions> {
  const exports = await moduleExports(resolve(folder, file), file, ", named by --with");
  // An array is kept whole, so that `withProperties` refuses whatever else it holds.
  const listed = Object.values(exports).flatMap((each) => ([each].flat().some(isProperty) ? each : []));
  const factory = typeof exports.default === "function" && !isModel(exports.default) ? [exports.default] : [];
  const found = [...listed, ...factory] as Additions;
  if (found.length > 0) return found;
  throw new SynodError("noModels", `${file} exports no properties`, {
    hint: 'Export each one, as in: export const mine = always("mine", …).',
  });
}
