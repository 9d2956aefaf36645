/** Tests that build or pack work on a copy of the repository, because other tests use its dist/ at the same time. */
import { cpSync, symlinkSync } from "node:fs";
import { join, relative, sep } from "node:path";

const root = join(import.meta.dirname, "../..");

/** Installed and built files, and the output in reports/, which other tests write to concurrently. */
const GENERATED =
  /^(?:(?:(?:.*\/)?node_modules|dist|coverage|\.git)$|reports\/(?!(?:bench|bugs|conformance|job|libraries|log|near|scale|shrinking)\.md$))/;

/** Copies the repository to a new directory that shares the installed packages, and returns that directory. */
export function copyRepository(to: string, { withTests = false } = {}): string {
  const filter = (source: string) => {
    const path = relative(root, source).replaceAll(sep, "/");
    return !GENERATED.test(path) && (withTests || path !== "test");
  };
  cpSync(root, to, { recursive: true, filter });
  symlinkSync(join(root, "node_modules"), join(to, "node_modules"));
  return to;
}
