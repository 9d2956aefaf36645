/** Translates stack traces of loaded bundles back to their source files. */
import { existsSync } from "node:fs";
import { relative, sep } from "node:path";
import { fileURLToPath } from "node:url";

export interface SourceLine {
  readonly file: string;
  readonly line: number;
  readonly column: number;
}

/** A bundle that can appear in a stack trace. */
export interface Mapped {
  /** Returns the source of a position in the bundle, or undefined for code that the bundler added. */
  sourceOf(line: number, column: number): SourceLine | undefined;
  /** Returns whether a source file imports Synod, and is therefore part of the model rather than of the service. */
  isModel(file: string): boolean;
}

/** The bundles, keyed by the file name that they were compiled with. Reloading a module replaces its entry. */
export const bundles = new Map<string, Mapped>();

/** Enough frames to get from a built-in function through a library to the code that called it. */
const FRAMES = 40;

/** A stack trace. It is formatted when `stack` is read, which takes longer than capturing it. */
export interface Stack {
  readonly stack?: string | undefined;
}

/** Returns the stack trace of the running code. */
export function currentStack(): Stack {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = FRAMES;
  const stack = new Error();
  Error.stackTraceLimit = stackTraceLimit;
  return stack;
}

const FRAME = /^\s+at (?:.*? \()?((?:file:|\/|[A-Za-z]:\\).*?):(\d+):(\d+)\)?$/;

interface Frame extends SourceLine {
  readonly isDeployed: boolean;
}

/** Returns the frames of a stack trace that have a file, innermost first. */
function framesOf(stack: string): Frame[] {
  return stack.split("\n").flatMap((text): Frame[] => {
    const [, where, line, column] = FRAME.exec(text) ?? [];
    if (where === undefined) return [];
    const file = where.startsWith("file:") ? fileURLToPath(where) : where;
    const bundle = bundles.get(file);
    if (bundle === undefined) return [{ file, line: Number(line), column: Number(column), isDeployed: false }];
    const source = bundle.sourceOf(Number(line), Number(column));
    return source ? [{ ...source, isDeployed: !bundle.isModel(source.file) }] : [];
  });
}

/** Returns the file from which a running function was called, or undefined if the caller has no file. */
export function callerOf(callee: (...given: never) => unknown): string | undefined {
  const origin: Stack = {};
  Error.captureStackTrace(origin, callee);
  const file = framesOf(origin.stack?.split("\n")[1] ?? "")[0]?.file;
  return file !== undefined && existsSync(file) ? file : undefined;
}

export const isInPackage = (file: string): boolean => file.split(sep).includes("node_modules");

/** Returns the frames of a stack trace, with those in the service's own files first. */
function byRelevance(stack: string): Frame[] {
  const frames = framesOf(stack);
  const isOwn = ({ isDeployed, file }: Frame) => isDeployed && !isInPackage(file);
  return [...frames.filter(isOwn), ...frames.filter((frame) => !isOwn(frame))];
}

const textOf = (frames: readonly SourceLine[]) =>
  frames.map(({ file, line, column }) => `    at ${file}:${line}:${column}`).join("\n");

/** Reorders a stack trace so that it starts with the line that is most useful in a counterexample. */
export const relevantStack = ({ stack = "" }: Stack): string => textOf(byRelevance(stack));

/** Rewrites the stack trace of an error to refer to source files. */
export function withSourceStack(thrown: unknown): unknown {
  if (!(thrown instanceof Error) || thrown.stack === undefined) return thrown;
  const { stack } = thrown;
  if (bundles.keys().some((name) => stack.includes(name)))
    thrown.stack = `${thrown.name}: ${thrown.message}\n${textOf(framesOf(stack))}`;
  return thrown;
}

const PACKAGE = new URL(import.meta.url.endsWith(".ts") ? "../../.." : "..", import.meta.url);
/** The paths of Synod's own code. A stack trace names the source files if Node.js applies source maps. */
const OWN = [
  "dist/",
  "extras/services/flows.ts",
  "extras/services/loading/",
  "extras/services/replay/",
  "extras/services/store/",
].map((path) => fileURLToPath(new URL(path, PACKAGE)));

/** Returns the frames of a stack trace that are outside Synod's own code. */
const foreignFramesOf = ({ stack = "" }: Stack) =>
  framesOf(stack).filter(({ file }) => !OWN.some((own) => file.startsWith(own)));

/** Returns whether the innermost frame of a stack trace is in a package. */
export const startsInPackage = (stack: Stack): boolean => isInPackage(foreignFramesOf(stack)[0]?.file ?? "");

/** Returns the name of the package that a file belongs to, if any. */
export const packageOf = (file: string): string | undefined => /.*node_modules.((?:@[^\\/]+.)?[^\\/]+)/.exec(file)?.[1];

export const placeText = ({ file, line }: SourceLine): string => `${relative(process.cwd(), file)}:${line}`;

/** Returns ` at service.ts:14` for the innermost line of user code in a stack trace, with the package that it calls. */
export function whereIn(stack: Stack = currentStack()): string {
  const frames = foreignFramesOf(stack);
  const at = frames.findIndex(({ file }) => !isInPackage(file));
  const [called, place] = [frames[at - 1], frames[at]];
  const name = called && packageOf(called.file);
  return `${name ? ` in ${name}` : ""}${place ? ` at ${placeText(place)}` : ""}`;
}
