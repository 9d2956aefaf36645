/**
 * Copies a revision to a temporary directory, where its imports resolve as they did in the working tree. What git does
 * not store, such as installed packages and generated code, is linked to the working tree.
 */
import { existsSync, mkdirSync, readdirSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, parse, sep } from "node:path";
import { PACKAGE } from "../../define/site.ts";
import { contentsOf, ignoredIn, type Revision, type TreeEntry } from "./git.ts";

/** Whether a file can be imported, or determines how imports are resolved. */
export const isCode = (path: string): boolean => /\.(?:[mc]?[jt]s|[jt]sx|json)$/.test(path);

/** A model may read other files too. Those above this many bytes are left out, since they are most likely media. */
const LARGEST = 2 ** 18;

/** Returns the place of a file in the copy. Its whole path is kept, because Node also looks above the repository. */
export const pathInCopy = (copy: string, path: string): string => join(copy, path.slice(parse(path).root.length));

/** Returns the directories that contain the files, directly or not. */
export function foldersAbove(paths: readonly string[]): ReadonlySet<string> {
  const folders = new Set(paths.map((path) => dirname(path)));
  // The set grows during iteration.
  for (const folder of folders) folders.add(dirname(folder));
  return folders;
}

export async function copyRevision(revision: Revision, tree: readonly TreeEntry[], copy: string): Promise<void> {
  const { root } = revision;
  const isWanted = ({ kind, path, size }: TreeEntry) =>
    !path.split(/[\\/]/).some((name) => name === "node_modules" || name === "..") &&
    (kind === "submodule" || isCode(path) || size <= LARGEST);
  const entries = tree.filter(isWanted);
  const stored = entries.filter(({ kind }) => kind !== "submodule");
  const contents = await contentsOf(revision, stored);
  const files = stored.map(({ kind, path }, at) => ({ kind, path: join(root, path), content: contents[at] as Buffer }));

  const folders = foldersAbove(entries.map(({ path }) => join(root, path)));
  for (const folder of folders) mkdirSync(pathInCopy(copy, folder), { recursive: true });
  for (const { kind, path, content } of files) if (kind === "file") writeFileSync(pathInCopy(copy, path), content);

  // Links are made last and only in the directories above, so that nothing is written through one.
  for (const folder of folders) linkPackages(join(folder, "node_modules"), copy);
  link(PACKAGE, join(copy, "node_modules", "synod"));
  for (const { kind, path, content } of files) if (kind === "link") link(content.toString(), pathInCopy(copy, path));
  const submodules = entries.filter(({ kind }) => kind === "submodule").map(({ path }) => path);
  const unstored = [...submodules, ...(await ignoredIn(revision))].map((path) => join(root, path.replace(/\/$/, "")));
  const settings = [...folders]
    .filter((folder) => !(folder + sep).startsWith(root + sep))
    .flatMap((folder) => [join(folder, "package.json"), join(folder, "tsconfig.json")]);
  for (const path of [...unstored, ...settings])
    if (folders.has(dirname(path)) && existsSync(path)) link(path, pathInCopy(copy, path));
}

/** Links the installed packages except Synod. A workspace package is linked to its own version in the copy. */
function linkPackages(installed: string, copy: string): void {
  if (!existsSync(installed)) return;
  for (const name of readdirSync(installed)) {
    const path = join(installed, name);
    if (path.endsWith(join("node_modules", "synod")) || !existsSync(path)) continue;
    if (name.startsWith("@")) linkPackages(path, copy);
    else {
      const real = realpathSync(path);
      const isWorkspace = !real.split(sep).includes("node_modules") && existsSync(pathInCopy(copy, real));
      link(isWorkspace ? pathInCopy(copy, real) : real, pathInCopy(copy, path));
    }
  }
}

function link(target: string, path: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    // On Windows, only junctions can be created without privileges. Other systems ignore the type.
    symlinkSync(target, path, "junction");
  } catch {
    // Usually the revision has its own file there. Otherwise, loading fails if the model needs this one.
  }
}
