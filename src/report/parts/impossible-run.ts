/** Renders the result of `synod replay` for a saved failure whose steps the current model cannot take. */
import type { SynodError } from "../../errors.ts";
import type { Trace } from "../../modelling/trace/trace-file.ts";
import type { TraceMatch } from "../../random/walk/trace-matcher.ts";
import { describeMatch } from "../near.ts";
import { type FixConfirmation, getHeadingWords, renderFixConfirmation } from "./failure.ts";
import { compact, type TextLayout, toPrintable, wrapIndented, wrapText } from "./layout.ts";

interface ImpossibleRun {
  readonly trace: Trace;
  readonly thrown: SynodError;
  readonly match: TraceMatch;
  /** A node or a fault budget that the trace needs and the model lacks. */
  readonly missing: string | undefined;
}

const NO_VERDICT = "The exit code is 2, because the replay has no verdict.";

export function renderImpossibleRun(
  { trace, thrown, match, missing }: ImpossibleRun,
  { style, width, verbose }: TextLayout,
  confirmation: FixConfirmation,
): string {
  const { subject } = getHeadingWords(trace.verdict, trace.property);
  const heading = `? ${toPrintable(subject)}  ${toPrintable(trace.model)}  this run is no longer possible`;
  const meaning =
    missing === undefined
      ? "A fix often has this effect, but the bug may survive in a similar run."
      : `The model lacks ${missing}, so the bug may well be there still.`;
  const rest = match.matched > 0 && `${describeMatch(match)}, and they violate no safety property.`;
  const sentences = compact(thrown.message, verbose && thrown.hint, rest, meaning, NO_VERDICT).map((text) =>
    toPrintable(text, 800),
  );
  return [
    ...wrapText(heading, width).map(style.yellow),
    ...wrapIndented(sentences, width),
    ...renderFixConfirmation(confirmation, width),
  ].join("\n");
}
