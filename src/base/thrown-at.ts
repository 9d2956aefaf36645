/** Finds where an exception was thrown: in the user's code, and in a package that this has called. */
import { existsSync } from "node:fs";
import { framesIn, isAuthored, isSynodFile, originOf, type Site } from "./site.ts";

export const ASSERTION_LIBRARY =
  /node:(internal|assert)|node_modules[\\/](@?vitest|@?jest|expect|chai|deep-eql|loupe|pretty-format)\b/;

/** Synod's drafts throw from there. */
const IMMER = /node_modules[\\/]immer[\\/]/;

/** With V8's default of 10 frames, a stack often ends within a library. */
const FRAMES = 60;

/** Runs a function whose exceptions are going to be reported. It changes nothing if `Error` is frozen. */
export function withLongStacks<Result>(run: () => Result): Result {
  const { stackTraceLimit } = Error;
  Reflect.set(Error, "stackTraceLimit", FRAMES);
  try {
    return run();
  } finally {
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}

/** Returns an exception's stack without the code that has merely asked for the replay, such as a test. */
export function ownStackOf(thrown: unknown): string {
  const lines = thrown instanceof Error ? String(thrown.stack).split("\n") : [];
  const end = lines.findIndex((line) => line.includes(withLongStacks.name));
  return (end < 0 ? lines : lines.slice(0, end)).join("\n");
}

const framesOf = (thrown: unknown): Site[] => framesIn(ownStackOf(thrown));

const isOfPackage = ({ file }: Site): boolean => !isAuthored(file) && !isSynodFile(file);

/** Returns the user-code locations in an exception's stack, innermost first. A bundled model counts as user code. */
export function authorsOf(thrown: unknown): Site[] {
  return framesOf(thrown)
    .filter((frame) => !isOfPackage(frame))
    .map(originOf)
    .filter(({ file }) => isAuthored(file) && !isSynodFile(file));
}

/** Returns the innermost frame of an exception, if that is in a package which is more than a tool of the model. */
export function packageFrameOf(thrown: unknown): Site | undefined {
  const [frame] = framesOf(thrown);
  if (frame === undefined || !isOfPackage(frame)) return undefined;
  return ASSERTION_LIBRARY.test(frame.file) || IMMER.test(frame.file) ? undefined : frame;
}

/** Like `packageFrameOf`, but in the package's source if that is installed too. */
export function packageSiteOf(thrown: unknown): Site | undefined {
  const frame = packageFrameOf(thrown);
  const origin = frame && originOf(frame);
  return origin && existsSync(origin.file) ? origin : frame;
}
