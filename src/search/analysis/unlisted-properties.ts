/**
 * Warns about a property that the user has defined but never added to a model, so that it is never checked. It
 * considers the model's file, the `invariants` file that `synod init` creates, and each imported file of the project
 * that supplies a listed property or an unused import. Any other file may be a library, whose properties need not all
 * be used.
 */

import { basename } from "node:path";
import { dedupe } from "../../base/lists.ts";
import { LaterUseAnalyser } from "../../base/rewrite/later-uses.ts";
import {
  collectWithImports,
  listNeedlessImports,
  mayHaveScript,
  mayUse,
  readSourceText,
} from "../../base/rewrite/source-files.ts";
import { isDiscarded } from "../../base/rewrite/value-flow.ts";
import {
  isLoadedFromProject,
  isProjectFile,
  type LazyCallStack,
  listDefiningSites,
  listStackFiles,
} from "../../base/site.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { createWarning } from "../../base/warning.ts";
import {
  listUnusedNames,
  loadedDefinitions,
  type PropertyIdentity,
} from "../../modelling/define/created-properties.ts";
import type { PropertyMetadata } from "../../modelling/define/evidence.ts";
import { type Checkable, listKnownProperties } from "../../modelling/define/model.ts";

interface UnlistedProperty {
  readonly property: PropertyIdentity;
  readonly file: string;
}

const unlistedCache = new WeakMap<LazyCallStack, readonly UnlistedProperty[]>();
/** The file in which a property was found to have a later use. Finding one may mean reading the whole project. */
const usedLaterIn = new WeakMap<PropertyIdentity, string>();

export function warnAboutUnlistedProperties<State>(model: Checkable<State>): string[] {
  const { definedAt, asBuilt } = model;
  if (definedAt === undefined) return [];
  const listed = [...listKnownProperties(model), ...(asBuilt?.properties ?? [])];
  const warnings = unlistedCache
    .getOrInsertComputed(definedAt, () => [...findUnlisted(model, listed), ...findUnloaded(definedAt)])
    .filter(({ property }) => !isAmong(listed, property))
    .map(({ property: { name }, file }) => {
      const where = hasInvariantList(file) ? "its list of invariants" : "the properties of the model";
      const sentence = `${basename(file)} defines property ${name}, but it is never checked; add it to ${where}`;
      return createWarning("unchecked-property", [name], sentence);
    });
  const ofBuild = model.created
    ?.filter((each) => !isAmong(listed, each) && isDropped(each))
    .map(({ name }) =>
      createWarning(
        "unchecked-property",
        [name],
        `\`build\` creates property ${name}, but it is never checked; add it to \`properties\``,
      ),
    );
  return dedupe(warnings.concat(ofBuild ?? []));
}

/** Returns whether `build` drops a property. One that it merely does not list may be meant for other values. */
const isDropped = ({ definedAt }: PropertyMetadata): boolean =>
  isLoadedFromProject(definedAt) && isDiscarded(listDefiningSites(definedAt));

const isAmong = (listed: readonly PropertyMetadata[], property: PropertyIdentity): boolean =>
  listUnusedNames([property], listed).length === 0;

const hasInvariantList = (file: string): boolean =>
  /^invariants\.[mc]?[jt]s$/.test(basename(file)) && /^export const invariants\b/m.test(readSourceText(file));

/**
 * Returns the properties that are not `listed`, have no other use in the source, and belong to no other configuration.
 * Each of these three tests costs more than the one before, and most models need only the first.
 */
function findUnlisted<State>({ definedAt }: Checkable<State>, listed: readonly PropertyMetadata[]): UnlistedProperty[] {
  const missing = findMissing(definedAt, listed).filter(({ property, file }) => usedLaterIn.get(property) !== file);
  if (missing.length === 0) return [];

  const ownFile = listStackFiles(definedAt).find(isProjectFile) ?? "";
  const models = loadedDefinitions.models.filter((each) => listStackFiles(each.definedAt).includes(ownFile));
  const findUnused = (used: readonly PropertyMetadata[]) => {
    // The statement that creates a model, or a property that is used, may have wrapped other properties in it.
    const roots = [...models.flatMap((each) => [each.definedAt, each.addedAt]), ...used.map((each) => each.definedAt)];
    const uses = new Map<string, LaterUseAnalyser>();
    return missing.filter(({ property, file }) => {
      const laterUses = uses.getOrInsertComputed(file, () => new LaterUseAnalyser(file, roots.map(listDefiningSites)));
      return !isAmong(used, property) && laterUses.isUnused(listDefiningSites(property.definedAt));
    });
  };
  // Second test: drop the properties that the source uses after their definition.
  const candidates = findUnused([]);
  for (const each of missing) if (!candidates.includes(each)) usedLaterIn.set(each.property, each.file);
  if (candidates.length === 0) return [];

  // Third test: drop those that another configuration lists. Nobody has asked for these configurations, so it is no
  // error if one cannot be built. `{}` stands for the default parameters.
  const inOtherConfigurations = models.flatMap((each) =>
    [...each.configurations, {}].flatMap((wanted) => tryOrUndefined(() => each.listProperties(wanted)) ?? []),
  );
  return findUnused([...listed, ...inOtherConfigurations]);
}

/** Matches an exported property. It captures the names of the variable and of the property. */
const EXPORTED_PROPERTY =
  /^export const (\w+)[^=]*=\s*(?:always|step|eventually|leadsTo|endsOnlyWhen|possible|recovers|refines|sometimes)(?:Each|Always|Eventually)?(?:<.*>)?\(\s*["']([^"'\n]+)/gm;

/**
 * Returns the properties that the model's file imports, but that nothing uses. TypeScript removes such an import, so
 * the property may never be created.
 */
function findUnloaded(definedAt: LazyCallStack): UnlistedProperty[] {
  const imports = listStackFiles(definedAt).filter(isProjectFile).slice(0, 1).flatMap(listNeedlessImports);
  return imports.flatMap(({ file, name: variable }) => {
    const text = readSourceText(file);
    const name = text.matchAll(EXPORTED_PROPERTY).find(([, each]) => each === variable)?.[2];
    const isCreated = loadedDefinitions.properties.some((each) => listStackFiles(each.definedAt).includes(file));
    if (name === undefined || isCreated || mayHaveScript(file, (script) => mayUse(script, file, variable))) return [];
    return { property: { name }, file };
  });
}

/** Returns the properties that the model's file or its files of properties have created, apart from the listed ones. */
function findMissing(definedAt: LazyCallStack | undefined, listed: readonly PropertyMetadata[]): UnlistedProperty[] {
  const missing = loadedDefinitions.properties.filter((property) => !isAmong(listed, property));
  if (missing.length === 0 || !listStackFiles(definedAt).some(isProjectFile)) return [];
  const ownFiles = (definedAt?.() ?? [])
    .map(({ file }) => file)
    .filter(isProjectFile)
    .slice(0, 1);
  const files = collectWithImports(ownFiles, isProjectFile);
  const needless = files.flatMap(listNeedlessImports).map(({ file }) => file);
  const suppliers = [...listed.map((each) => listStackFiles(each.definedAt)[0]), ...needless];
  const propertyFiles = files.filter((file) => suppliers.includes(file) || hasInvariantList(file));
  return dedupe([...ownFiles, ...propertyFiles]).flatMap((file) =>
    missing
      .filter((each) => each.definedAt?.().some((site) => site.file === file))
      .map((property) => ({ property, file })),
  );
}
