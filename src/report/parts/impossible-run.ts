/** Reports a saved failure whose steps the current model cannot take. */
import type { SynodError } from "../../errors.ts";
import type { Trace } from "../../trace/trace-file.ts";
import { type Confirmation, wordsOf } from "./failure.ts";
import { indented, type Layout, present, printable, wrapped } from "./layout.ts";
import { commandLines } from "./trace-text.ts";

interface ImpossibleRun {
  readonly trace: Trace;
  readonly thrown: SynodError;
  /** Something that the trace needs and that is no longer defined. It may merely have been renamed. */
  readonly missing: string | undefined;
}

export function impossibleRunText(
  { trace, thrown, missing }: ImpossibleRun,
  { style, width, verbose }: Layout,
  { again, near }: Confirmation,
): string {
  const { subject } = wordsOf(trace.verdict, trace.property);
  const heading = `? ${printable(subject)}  ${printable(trace.model)}  this run is no longer possible`;
  const meaning =
    missing === undefined
      ? "That is expected after a fix, but the bug may survive in a similar run."
      : `The model lacks ${missing}. If it was only renamed, the bug is still there.`;
  const sentences = present(thrown.message, verbose && thrown.hint, meaning).map((text) => printable(text, 800));
  return [
    ...wrapped(heading, width).map(style.yellow),
    ...indented(sentences, width),
    ...commandLines("to confirm the fix, check again", again, width),
    ...commandLines("if that is not exhaustive", near, width),
  ].join("\n");
}
