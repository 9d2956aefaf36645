/**
 * Finds the line of the model that has deferred some work (deferred-work.ts), or has called a clock or a random number
 * generator, by inspecting the call stack. watch.ts calls it in each case.
 *
 * The origin also provides the label by which a user can accept the warning in `acceptWarnings`. The label contains
 * hashes of source text instead of line numbers, so it survives edits elsewhere in the file, but never moves to another
 * call.
 */

import { basename, sep } from "node:path";
import { hashText } from "../../../base/hash.ts";
import { readTextFile } from "../../../base/read-text.ts";
import {
  captureFrames,
  captureSites,
  formatSite,
  isSynodFile,
  isUserCode,
  type Site,
  type StackBoundary,
  toFilePath,
} from "../../../base/site.ts";
import { runTracked } from "../../../base/thread-status.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

export interface DeferredWorkOrigin {
  /** The location of the call and, if that is in a package, of the user's line that led to it. */
  readonly place: string;
  readonly file: string;
  /** The hashes of the call, and of the calls that lead to it, if there are any. */
  readonly call: string;
  readonly callers: string | undefined;
  /** The call and its callers, up to Synod's own code. */
  readonly stack: readonly Site[];
}

const UNKNOWN: DeferredWorkOrigin = {
  place: "an unknown line",
  file: "unknown",
  call: "0000",
  callers: undefined,
  stack: [],
};

/** A stack costs time for each frame, so a short one is tried first. */
const USUAL_FRAMES = 16;
const MAX_FRAMES = 100;
/** The limit on the stacks that a thread remembers. */
const MAX_STACKS = 1000;

/** Printing, cloning and loading defer some work of Node's own, which is no part of the model. */
const HOUSEKEEPING =
  /^node:internal\/(?:console|modules|bootstrap\/switches|process\/(?:warning|worker_thread_only)|structured_clone)/;

/** Caches the origins by the result of `findStackKey`. */
const origins = new Map<string, DeferredWorkOrigin | undefined>();

/**
 * During `forwardCall`, the outermost function of Synod that is passing a call of the model on to Node, such as the
 * proxy around a crypto function. `findOrigin` then reads the stack from its caller.
 */
let forwarder: StackBoundary | undefined;

/** Attributes the work that `run` defers to the caller of `boundary`. Otherwise it would count as Synod's own. */
export function forwardCall<Result>(boundary: StackBoundary, run: () => Result): Result {
  const outer = forwarder;
  forwarder ??= boundary;
  try {
    return run();
  } finally {
    forwarder = outer;
  }
}

/** Returns where a running function was called from, or undefined if that is not on behalf of the model. */
export function findOrigin(innermost: StackBoundary): DeferredWorkOrigin | undefined {
  const boundary = forwarder ?? innermost;
  const key = findStackKey(boundary, USUAL_FRAMES);
  if (key === undefined) return UNKNOWN;
  if (key === "") return undefined;
  if (origins.size >= MAX_STACKS) origins.clear();
  // Unlike the key of a stack, its description needs the application's own format, in which a test runner applies its
  // source maps. If that code reads a clock, the model is not to blame.
  return origins.getOrInsertComputed(key, () =>
    runTracked("", () => describeOrigin(captureSites(boundary, MAX_FRAMES))),
  );
}

/** Enough frames to see past those of Node's hooks. */
const HOOK_FRAMES = 6;

/** Returns whether the promise that `hook` is told about only waits for other code to resolve it. */
export function isPassivePromise(hook: StackBoundary): boolean {
  const creator = captureFrames(hook, HOOK_FRAMES)?.find((frame) => !/^node:.*_hooks$/.test(frame.getFileName() ?? ""));
  return ["Promise", "withResolvers"].includes(creator?.getFunctionName() ?? "");
}

/**
 * Returns a cache key for the stack frames above Synod's innermost one. Deeper frames depend on the engine, and are
 * ignored. The key is empty if the work is not the model's, and undefined if no stack can be captured.
 */
function findStackKey(boundary: StackBoundary, limit: number): string | undefined {
  const frames = captureFrames(boundary, limit);
  if (frames === undefined) return undefined;
  let key = "";
  for (const frame of frames) {
    const file = files.getOrInsertComputed(frame.getFileName() ?? "", classifyFile);
    if (file === "housekeeping" || isWriteOfFileStream(frame)) return "";
    // Node has called a package that patches its file system, such as graceful-fs, which reads the clock.
    if (key !== "" && frame.getFileName() === "node:fs") return "";
    if (file === "Synod") return key;
    if (file !== "built in") key += `${file}:${frame.getPosition()} `;
  }
  const mayBeCutOff = frames.length === limit && limit < MAX_FRAMES;
  return mayBeCutOff ? findStackKey(boundary, MAX_FRAMES) : key;
}

/**
 * Returns whether a frame writes to a file stream, which counts as printing. Only an idle stream makes an I/O request,
 * and cancelling that request would block the stream permanently.
 */
const isWriteOfFileStream = (frame: NodeJS.CallSite): boolean =>
  frame.getFileName() === "node:internal/fs/streams" && /\b_writev?$/.test(frame.getFunctionName() ?? "");

/** Caches the class of each file. Files of the model and its packages get numbers, which keep the keys short. */
const files = new Map<string, ReturnType<typeof classifyFile>>();

function classifyFile(file: string): number | "housekeeping" | "Synod" | "built in" {
  if (HOUSEKEEPING.test(file)) return "housekeeping";
  const path = toFilePath(file);
  if (path === undefined) return "built in";
  // The size of the cache is a number that no other file has yet.
  return isSynodFile(path) ? "Synod" : files.size;
}

const PACKAGES = `${sep}node_modules${sep}`;

/** Builds the origin from the frames above Synod's own. The innermost one is the call that has deferred the work. */
function describeOrigin(all: readonly Site[]): DeferredWorkOrigin {
  const end = all.findIndex(({ file }) => isSynodFile(file));
  const stack = end < 0 ? all : all.slice(0, end);
  const [site, ...below] = stack;
  if (site === undefined) return UNKNOWN;
  // One function may defer work for several callers, of which only some are harmless.
  const callers = below.filter(({ file }, at) => at === 0 || isUserCode(file));
  const hashes = {
    call: hashQuotes([quoteCall(site, MAX_QUOTED_LINES)]),
    callers: callers.length === 0 ? undefined : hashQuotes(callers.map((each) => quoteCall(each, 1))),
  };
  if (isUserCode(site.file)) return { place: formatSite(site), file: basename(site.file), stack, ...hashes };
  // The call is in a package. Name its file within node_modules, and the user's line that led there.
  const file = (site.file.split(PACKAGES).at(-1) as string).replaceAll(sep, "/");
  const author = below.find((each) => isUserCode(each.file));
  return { place: `${file}:${site.line}${author ? `, from ${formatSite(author)}` : ""}`, file, stack, ...hashes };
}

/**
 * Hashes source texts to four hex digits. Repeated texts are dropped, since the depth of a recursion must not matter.
 */
function hashQuotes(texts: readonly string[]): string {
  return (hashText([...new Set(texts)].join("\n")) >>> 16).toString(16).padStart(4, "0");
}

/** The limit on the lines of a call that its label depends on. */
const MAX_QUOTED_LINES = 8;

/**
 * Returns the text of a call up to its closing parenthesis, with counts that distinguish it from equal calls in its
 * file.
 */
function quoteCall({ file, line, column }: Site, maxLines: number): string {
  const lines = tryOrUndefined(() => readTextFile(file).split("\n")) ?? [];
  const first = lines[line - 1];
  if (first === undefined) return `${basename(file)}:${line}:${column}`;
  const quoteFrom = (start: number) => {
    let quote = "";
    for (const each of lines.slice(start, start + maxLines)) {
      quote += each.replaceAll(/\s/g, "");
      // Stop once all parentheses are closed.
      if (quote.split("(").length <= quote.split(")").length) break;
    }
    return quote;
  };
  const quote = quoteFrom(line - 1);
  const equalBefore = lines
    .slice(0, line - 1)
    .filter((each, at) => each.trim() === first.trim() && quoteFrom(at) === quote);
  // Tells calls on the same line apart. Compilers disagree on a call's column, but not on the parentheses before it.
  const inLine = first.slice(0, column - 1).split("(").length;
  return `${basename(file)} ${equalBefore.length} ${inLine} ${quote}`;
}
