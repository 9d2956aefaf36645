/** Finds the lines of a file that have changed since a revision. */
import { join, relative } from "node:path";
import { answerOf, read } from "./git.ts";
import type { Repository } from "./repository.ts";
import { isCommentOrBlank, linesOf } from "./script-map.ts";

export interface Hunk {
  /** The number of the first added line or, if there is none, of the line after the deleted ones. */
  readonly line: number;
  readonly added: readonly string[];
  /** The deleted lines, except for comments. */
  readonly deleted: readonly string[];
}

export async function hunksOf(repositories: readonly Repository[], path: string): Promise<Hunk[]> {
  // Submodules follow the repository that contains them.
  const repository = repositories.findLast(({ root }) => path.startsWith(join(root, "/")));
  if (repository === undefined) return [];
  const { root, commit, changed, files } = repository;
  const name = relative(root, path);
  if (changed.includes(path)) {
    const diff = ["--literal-pathspecs", "diff-index", "--unified=0", "--ignore-space-change", "--text"];
    return hunksIn(await read(repository, [...diff, commit, "--", name]));
  }
  if (files.some((file) => file.path === path)) return [];
  const isIgnored = (await answerOf(root, ["check-ignore", "--", name])) !== undefined;
  return isIgnored ? [] : [{ line: 1, added: linesOf(path), deleted: [] }];
}

function hunksIn(patch: string): Hunk[] {
  const [, ...hunks] = patch.split(/^@@ -\S+ \+/m);
  return hunks.map((hunk) => {
    const [header = "", ...lines] = hunk.split(/\r?\n/);
    const marked = (sign: string) => lines.filter((line) => line.startsWith(sign)).map((line) => line.slice(1));
    const added = marked("+");
    const deleted = marked("-").filter((line) => !isCommentOrBlank(line));
    return { line: Number.parseInt(header, 10) + (added.length === 0 ? 1 : 0), added, deleted };
  });
}
