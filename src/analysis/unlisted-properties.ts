/**
 * Warns about a property that is defined beside a model's own, but that nothing uses. It looks only in the file of the
 * model and in the list of `invariants` that `synod init` creates, since any other file may be a library. It reads
 * their source, because a running program cannot see the exports of a module that another one has imported.
 */
import { readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Node } from "@babel/types";
import { filesAbove } from "../base/files-above.ts";
import { memoised } from "../base/memo.ts";
import { filesIn, isOwnFile, type Sites } from "../base/site.ts";
import { warning } from "../base/warning.ts";
import type { Checkable } from "../define/model.ts";
import { isReference } from "../rewrite/bindings.ts";
import { chainOf, isCall, lineagesIn, unwrapped } from "../rewrite/lineage.ts";
import { mayImport, orUndefined, textOf, treeOf, withImports } from "../rewrite/source-files.ts";

const DEFINITIONS = [
  ...["always", "alwaysEach", "step", "stepEach", "sometimes", "possible", "recovers", "refines"],
  ...["eventually", "leadsTo", "alwaysEventually", "eventuallyAlways", "endsOnlyWhen"],
];

/** A file without a match needs no parser. */
const DEFINES_PROPERTY = new RegExp(`\\b(${DEFINITIONS.join("|")})\\s*[<(]`);

interface Unused {
  readonly property: string;
  readonly file: string;
}

const known = new WeakMap<Sites, readonly Unused[]>();

export function unlistedProperties<State>({
  definedAt,
  properties,
  asBuilt,
  skipped = [],
}: Checkable<State>): string[] {
  if (definedAt === undefined) return [];
  // `--with` uses the exports of a file without importing them by name.
  const used = [...properties, ...(asBuilt?.properties ?? []), ...skipped.map(({ property }) => property)];
  return memoised(known, definedAt, unusedAround)
    .filter(({ property }) => !used.some(({ name }) => name === property))
    .map(({ property, file }) => {
      const where = hasList(file) ? "its list of invariants" : "the properties of the model";
      const sentence = `${basename(file)} defines property ${property}, but it is never checked; add it to ${where}`;
      return warning("unchecked-property", [property], sentence);
    });
}

const hasList = (file: string): boolean =>
  /^invariants\.[mc]?[jt]s$/.test(basename(file)) && /^export const invariants\b/m.test(textOf(file));

function unusedAround(definedAt: Sites): Unused[] {
  const own = filesIn(definedAt).filter(isOwnFile).slice(0, 1);
  const files = new Set([...own, ...withImports(own, isOwnFile).filter(hasList)]);
  return [...files].filter((file) => DEFINES_PROPERTY.test(textOf(file))).flatMap(unusedIn);
}

function unusedIn(file: string): Unused[] {
  const tree = treeOf(file);
  const statements = tree?.type === "File" ? tree.program.body : [];
  return statements.flatMap(declaredBy).flatMap(({ variable, value }) => {
    const properties = propertiesIn(value);
    const isList = variable === "invariants" && hasList(file);
    if (properties.length === 0 || isList || isUsedIn(tree, variable) || isImported(file, variable)) return [];
    return properties.map((property) => ({ property, file }));
  });
}

function declaredBy(statement: Node): { readonly variable: string; readonly value: Node }[] {
  if (statement.type === "ExportDefaultDeclaration") return [{ variable: "default", value: statement.declaration }];
  const declaration = statement.type === "ExportNamedDeclaration" ? statement.declaration : statement;
  if (declaration?.type !== "VariableDeclaration") return [];
  return declaration.declarations.flatMap(({ id, init }) =>
    id.type === "Identifier" && init ? [{ variable: id.name, value: init }] : [],
  );
}

/** Returns the names of the properties that an expression creates and evaluates to, alone or in a group. */
function propertiesIn(given: Node | null | undefined): string[] {
  const node = given ? unwrapped(given) : undefined;
  if (node?.type === "ArrayExpression") return node.elements.flatMap(propertiesIn);
  if (node?.type === "ObjectExpression") return node.properties.flatMap(propertiesIn);
  if (node?.type === "ObjectProperty") return propertiesIn(node.value);
  if (node?.type === "SpreadElement") return propertiesIn(node.argument);
  if (!isCall(node)) return [];
  const called = chainOf(node.callee).join(".");
  const [name, second] = node.arguments;
  if (called === "over") return propertiesIn(second);
  const isDefinition = DEFINITIONS.includes(called) && second !== undefined;
  return isDefinition && name?.type === "StringLiteral" ? [name.value] : [];
}

function isUsedIn(tree: Node | undefined, variable: string): boolean {
  const uses = lineagesIn(tree, (node) => node.type === "Identifier" && node.name === variable).filter(isReference);
  // An importer knows a renamed export by another name, so it counts as used.
  const isPlainExport = (node: Node | undefined) =>
    node?.type === "ExportSpecifier" && chainOf(node.exported).join() === variable;
  return uses.some(([, parent]) => !isPlainExport(parent));
}

/** Another model or a test may use the property, so this looks at its whole package, unless that is too large. */
function isImported(file: string, variable: string): boolean {
  const [manifest = file] = filesAbove(dirname(file), "package.json");
  let entries = 0;
  for (const path of pathsIn(dirname(manifest))) {
    if (++entries > MOST_ENTRIES) return true;
    if (/\.[mc]?[jt]sx?$/.test(path) && mayImport(path, file, variable)) return true;
  }
  return false;
}

/** The limit on the files and folders of a package that are looked at. */
const MOST_ENTRIES = 20_000;

function* pathsIn(folder: string): Generator<string> {
  for (const entry of orUndefined(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    if (entry.name.startsWith(".") || entry.name === "node_modules") continue;
    yield join(folder, entry.name);
    if (entry.isDirectory()) yield* pathsIn(join(folder, entry.name));
  }
}
