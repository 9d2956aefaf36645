/** The change that `synod init` makes to .gitignore, so that git ignores the reports. */
import { lstatSync, readFileSync, rmSync, truncateSync } from "node:fs";
import { createReadError, detectEncoding } from "../../base/read-text.ts";
import { appendAtomically } from "../../modelling/trace/trace-file.ts";

export interface GitignoreChange {
  /** What to report about the file. */
  readonly about: string;
  /** Throws SYN030 and leaves the file unchanged if it cannot be written. */
  write(): void;
  /** Reverts a successful `write`. */
  undo(): void;
}

/** Matches a rule for the reports directory or its contents. A negated rule is the user's decision too. */
const REPORTS_RULE = /^\ufeff?!?(?:\*\*\/|\/)?reports(?:\/\*{0,2})? *$/m;

/** Returns the change that adds `rule`, unless the file already has a rule for the reports. Throws SYN024. */
export function planGitignoreChange(path: string, rule: string, hasVitest: boolean): GitignoreChange | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  const generated = hasVitest ? ["node_modules/", ".vitest/"] : ["node_modules/"];
  if (stats === undefined)
    return {
      about: `ignores ${generated.join(", ")} and ${rule}`,
      write: () => appendAtomically(path, `${generated.join("\n")}\n${rule}\n`),
      undo: () => rmSync(path, { force: true }),
    };
  // Git does not follow a symlink here, and does not read UTF-16.
  if (!stats.isFile()) return createEmptyChange(`is not a regular file: ignore ${rule} yourself`);
  const bytes = readBytes(path);
  if (detectEncoding(bytes) !== "utf-8") return createEmptyChange(`is not UTF-8: convert it and add ${rule}`);
  const text = bytes.toString();
  if (REPORTS_RULE.test(text)) return undefined;
  const newline = text.includes("\r\n") ? "\r\n" : "\n";
  const separator = text === "" || text.endsWith("\n") ? "" : newline;
  return {
    about: `gains ${rule}`,
    write: () => appendAtomically(path, separator + rule + newline),
    undo: () => truncateSync(path, bytes.length),
  };
}

const createEmptyChange = (about: string): GitignoreChange => ({ about, write() {}, undo() {} });

function readBytes(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (failure) {
    throw createReadError(path, failure);
  }
}
