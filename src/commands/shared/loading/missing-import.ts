/** Finds the files whose creation could fix an import that has failed, so that `--watch` can wait for them. */
import { readTextFile } from "../../../base/read-text.ts";
import { listCandidateFiles, NOT_FOUND } from "../../../base/rewrite/resolution.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

/** Returns the paths at which the missing module could be created, or none if the failure has another cause. */
export function listMissingImportFiles(failure: unknown): string[] {
  if (!(failure instanceof Error)) return [];
  if (failure.cause !== undefined) return listMissingImportFiles(failure.cause);
  const [, specifier, importer = ""] = NOT_FOUND.exec(failure.message) ?? [];
  if (specifier === undefined) return [];
  // `import` takes an alias for a package, and reports only its name, as in `@lib/a` for `@lib/a/b`.
  const strings = tryOrUndefined(() => readTextFile(importer).split(/["'`]/)) ?? [];
  const longer = strings.filter((text) => text.startsWith(`${specifier}/`));
  // A broken tsconfig must not replace the error about the import.
  return [specifier, ...longer].flatMap((each) => tryOrUndefined(() => listCandidateFiles(each, importer)) ?? []);
}
