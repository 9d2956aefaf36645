/** Finds the lines of a file that have changed since a git revision, as the hunks of a diff without context. */

import { join, relative } from "node:path";
import { queryGit, type Revision, readRecords, readRevision } from "./git.ts";
import type { Repository } from "./repository.ts";
import { isCommentOrBlank, readSourceLines } from "./script-map.ts";

export interface Hunk {
  /** The number of the first added line or, if there is none, of the line after the deleted ones. */
  readonly line: number;
  readonly added: readonly string[];
  /** The deleted lines, except for comments. */
  readonly deleted: readonly string[];
}

/** Returns the changes to a file. A new file is one hunk, unless git ignores it. */
export async function readHunks(repositories: readonly Repository[], path: string): Promise<Hunk[]> {
  // Submodules follow the repository that contains them.
  const repository = repositories.findLast(({ root }) => path.startsWith(join(root, "/")));
  if (repository === undefined) return [];
  const { root, commit, changed, files } = repository;
  const name = relative(root, path);
  const isInRevision = files.some((file) => file.path === path);
  if (changed.includes(path)) {
    const former = isInRevision ? [] : await findFormerNames(repository, name);
    const diff = ["--literal-pathspecs", ...DIFF];
    return parseHunks(await readRevision(repository, [...diff, commit, "--", ...former, name]));
  }
  if (isInRevision) return [];
  const isIgnored = (await queryGit(root, ["check-ignore", "--", name])) !== undefined;
  return isIgnored ? [] : [{ line: 1, added: readSourceLines(path), deleted: [] }];
}

const FIND_RENAMES = "--find-renames";
const DIFF = ["diff-index", "--unified=0", "--ignore-space-change", "--text", FIND_RENAMES];
const SCRIPTS = ["--", "*.[jt]s", "*.[mc][jt]s", "*.[jt]sx", ":!*node_modules/*"];

/** Returns a test for the added lines of each changed or new script. It runs git twice, however many there are. */
export async function readAddedLines(revision: Revision): Promise<Map<string, (line: number) => boolean>> {
  const [patch, untracked] = await Promise.all([
    readRevision(revision, ["-c", "core.quotePath=false", ...DIFF, revision.commit, ...SCRIPTS]),
    readRecords(revision, ["ls-files", "--others", "--exclude-standard", "-z", ...SCRIPTS]),
  ]);
  const tests = new Map<string, (line: number) => boolean>();
  for (const name of untracked) tests.set(join(revision.root, name), () => true);
  for (const part of patch.split(/^diff --git /m)) {
    const [, name] = /^\+\+\+ b\/([^\t\n]+)/m.exec(part) ?? [];
    const hunks = parseHunks(part);
    const isAdded = (at: number) => hunks.some(({ line, added }) => line <= at && at < line + added.length);
    if (name !== undefined) tests.set(join(revision.root, name), isAdded);
  }
  return tests;
}

/** Returns the name that a tracked file has in the revision, if it has been renamed since. */
async function findFormerNames(repository: Repository, name: string): Promise<string[]> {
  const args = ["diff-index", FIND_RENAMES, "--diff-filter=R", "--name-status", "-z", repository.commit, "--"];
  const renames = [...(await readRevision(repository, args)).matchAll(/R\d+\0([^\0]*)\0([^\0]*)\0/g)];
  return renames.flatMap(([, former = "", present]) => (present === name ? [former] : []));
}

function parseHunks(patch: string): Hunk[] {
  const [, ...hunks] = patch.split(/^@@ -\S+ \+/m);
  return hunks.map((hunk) => {
    const [header = "", ...lines] = hunk.split(/\r?\n/);
    const listLinesWithSign = (sign: string) =>
      lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    const added = listLinesWithSign("+");
    const deleted = listLinesWithSign("-").filter((line) => !isCommentOrBlank(line));
    return { line: Number.parseInt(header, 10) + (added.length === 0 ? 1 : 0), added, deleted };
  });
}
