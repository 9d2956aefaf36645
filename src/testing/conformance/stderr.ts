/** Finds what matters in a program's stderr. Most runtimes print the reason for a crash above a long stack trace. */
import { plural } from "../../base/numbers.ts";
import { printable } from "../../base/printable.ts";

/** Frames are indented. The other patterns are what Node, Go and Rust print around them. */
const OF_STACK = [
  /^\s/,
  /^[}\]=]+$/,
  /^(Node\.js v\d|\(Use `node )/,
  /^(goroutine \d+ .*:$|runtime stack:$|\[signal |exit status \d+$|\.\.\..* frames elided)/,
  /^(stack backtrace:$|note: .*RUST_BACKTRACE)/,
];
/** The second line of a frame in Go. The first one is not indented. */
const GO_LOCATION = /^\t.*\.(go|s):\d+/;

/** How many lines are shown from each end of a stack trace, and of the whole text. */
const ENDS_OF_STACK = 4;
const ENDS_OF_TEXT = 20;

/** A line that is not part of a stack trace, and the stack trace below it, if any. */
interface Entry {
  readonly message: string;
  readonly stack: string[];
}

function entriesIn(text: string): Entry[] {
  const lines = text.split(/\r?\n/).filter((line) => line.trim() !== "");
  const entries: Entry[] = [];
  for (const [at, line] of lines.entries()) {
    const isOfStack = OF_STACK.some((pattern) => pattern.test(line)) || GO_LOCATION.test(lines[at + 1] ?? "");
    const last = entries.at(-1);
    if (isOfStack && last !== undefined) last.stack.push(line);
    else entries.push({ message: line, stack: [] });
  }
  return entries;
}

/** Returns the last line that is not part of a stack trace, and whether anything follows it. */
export function lastMessageIn(text: string): { readonly message: string; readonly isLastLine: boolean } | undefined {
  const last = entriesIn(text).at(-1);
  return last && { message: last.message, isLastLine: last.stack.length === 0 };
}

/** Appends an excerpt of stderr to a report. Stack traces are shortened first, so that they displace no message. */
export function withStderr(report: string, stderr: string): string {
  const lines = entriesIn(stderr).flatMap(({ message, stack }) => [message, ...endsOf(stack, ENDS_OF_STACK)]);
  if (lines.length === 0) return report;
  const shown = endsOf(lines, ENDS_OF_TEXT).map((line) => `      ${printable(line.replaceAll("\t", "    "))}`);
  return [report, "    the process wrote to stderr:", ...shown].join("\n");
}

function endsOf(lines: readonly string[], kept: number): readonly string[] {
  const omitted = lines.length - 2 * kept;
  if (omitted <= 1) return lines;
  return [...lines.slice(0, kept), `    … ${plural(omitted, "line")} omitted`, ...lines.slice(-kept)];
}
