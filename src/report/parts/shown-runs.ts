/** Remembers the runs that an output has shown, so that configurations that fail in the same way print it once. */
import { printable } from "../../base/printable.ts";
import type { Replay } from "../../trace/replay.ts";
import { textOfEvents } from "../../trace/retrace.ts";
import { indented } from "./layout.ts";

interface Failure extends Pick<Replay, "steps" | "loop"> {
  readonly model: string;
  readonly property: string;
  readonly isError?: boolean;
}

/** The lines that explain a failure, and those that show its run. */
interface Lines {
  readonly reason: readonly string[];
  readonly run: readonly string[];
}

export class ShownRuns {
  private readonly first = new Map<string, Pick<Failure, "model" | "property"> & Pick<Lines, "reason">>();

  /**
   * Returns the lines that replace those of a failure, if a preview or another configuration has shown its run.
   * Otherwise, the run counts as shown from now on. The reason is repeated only if it differs. An error refers only to
   * the same error.
   */
  referenceFor(failure: Failure, { reason, run }: Lines, width: number): string[] | undefined {
    const { model, property, steps, loop, isError = false } = failure;
    if (steps.length === 0) return undefined;
    // The same events may have other effects with other parameters, and the lines omit the middle of a long run.
    const key = [textOfEvents({ initial: 0, steps, loop }), ...run, ...(isError ? reason : [])].join("\n");
    const first = this.first.get(key);
    if (first === undefined) this.first.set(key, { model, property, reason });
    if (first === undefined || (first.model === model && first.property !== property)) return undefined;
    const place = first.model === model ? "" : `, under ${printable(first.property, 60)} in ${printable(first.model)}`;
    const reference = isError
      ? `the same error and run as above, in ${printable(first.model)}`
      : `the same run as above${place}`;
    return [...(first.reason.join("\n") === reason.join("\n") ? [] : reason), ...indented([reference], width)];
  }
}
