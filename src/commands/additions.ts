/** `--with FILE`: adds the properties that a file exports to the selected models. */
import { resolve } from "node:path";
import { type Addition, isModel, isProperty, type Model } from "../define/model.ts";
import type { Parameters } from "../define/parameters.ts";
import { isObject } from "../define/value.ts";
import { SynodError } from "../errors.ts";
import { moduleExports } from "./modules.ts";

export interface Additions {
  readonly additions: readonly Addition<Parameters, unknown>[];
  readonly warnings: readonly string[];
}

/** Returns the properties that the files export. Throws SYN005 if a file has none. */
export async function additionsIn(folder: string, files: readonly string[]): Promise<Additions> {
  const all: Additions[] = [];
  for (const file of files) all.push(await exportedBy(folder, file));
  // One file may export a property both alone and in an array, or re-export those of another file.
  const additions = [...new Set(all.flatMap((each) => each.additions))];
  return { additions, warnings: all.flatMap((each) => each.warnings) };
}

export function withAdditions(model: Model, { additions }: Additions): Model {
  return additions.length === 0 ? model : model.withProperties(...additions);
}

export const nothingAdded = (): SynodError =>
  new SynodError("noModels", "--with adds no property to the selected configurations");

/** Only the default export can be a function of the parameters, since any other function may be a helper. */
async function exportedBy(folder: string, file: string): Promise<Additions> {
  const exports = await moduleExports(resolve(folder, file), file, ", named by --with");
  // The fields of a default export appear as exports too, and a property has functions.
  const isField = (name: string) => isProperty(exports.default) && name in (exports.default as object);
  const functions = Object.keys(exports).filter(
    (name) => typeof exports[name] === "function" && !isModel(exports[name]) && !isField(name),
  );
  const ignored = functions.filter((name) => name !== "default");
  const factory = functions.includes("default") ? [exports.default] : [];
  const additions = [...Object.values(exports).flatMap(propertiesIn), ...factory] as Additions["additions"];
  const rule = "only the default export may be a function that returns properties";
  const warnings = ignored.length === 0 ? [] : [`--with ignores ${ignored.join(", ")} in ${file}: ${rule}`];
  if (additions.length > 0) return { additions, warnings };
  throw new SynodError("noModels", `${file} exports no properties`, {
    hint: warnings[0] ?? 'Export each one, as in: export const mine = always("mine", …).',
  });
}

/** Returns the items of a collection that has any property, so that `withProperties` refuses whatever else it holds. */
function propertiesIn(exported: unknown): unknown[] {
  if (isProperty(exported)) return [exported];
  const isCollection = Array.isArray(exported) || (isObject(exported) && !("system" in exported));
  const items = isCollection ? Object.values(exported).flat(MOST_NESTED) : [];
  return items.some(isProperty) ? items : [];
}

const MOST_NESTED = 8;
