/** The lines of one or more logs, and the step descriptions that the definition derives from them. */
import { isDeepStrictEqual } from "node:util";
import { callUserCode, type StateVector, type System, sum } from "../internal.ts";
import { errorAt, type LogDefinition, requireStep, type Told } from "./definition.ts";
import { Fields } from "./fields.ts";
import type { LinePosition, Source } from "./result.ts";

/** The parsed lines of a log, in order. */
export interface Log<Line> {
  readonly lines: readonly Line[];
  /** Absent if the lines were not read from a file. */
  readonly file?: string;
  /** Returns the file position and text of the line at `index`. Absent if the lines were not read from a file. */
  sourceOf?(index: number): Source;
}

/** The result of calling `tells` on a line. */
export interface Description {
  /** Absent if the line is skipped. */
  readonly logged: Told<unknown> | undefined;
  /** Whether the line counts as a step but specifies none of its fields. */
  readonly isBlank: boolean;
  /** Whether `tells` read the state, in which case it may return a different result in another state. */
  readonly readsState: boolean;
}

/** How many results of `tells` are kept for comparison with later calls on the same lines. */
const SAMPLES = 1000;
/** The maximum number of fields listed in a warning. */
const LISTED = 6;

interface Sample {
  readonly log: number;
  readonly index: number;
  readonly logged: Description["logged"];
}

/** The state passed to `tells`. It records whether it was accessed. */
class View<State> {
  readonly state: State;
  values: StateVector = [];
  isRead = false;

  constructor(system: System<State>) {
    this.state = system.state((component, part) => {
      this.isRead = true;
      return part === undefined ? this.values[component] : part.of(this.values[component]);
    });
  }
}

export class Lines<State, Line> {
  readonly logs: readonly Log<Line>[];
  readonly total: number;
  /** The first line for which `tells` returned two different results without reading the state. */
  private inconsistent: Sample | undefined;
  private readonly definition: LogDefinition<State, Line>;
  private readonly system: System<State>;
  /** Indexed by log. */
  private readonly fields: readonly Fields[];
  private readonly samples = new Map<number, Sample>();
  private view: View<State> | undefined;

  constructor(definition: LogDefinition<State, Line>, system: System<State>, logs: readonly Log<Line>[]) {
    this.definition = definition;
    this.system = system;
    this.logs = logs;
    this.fields = logs.map(() => new Fields());
    this.total = sum(logs.map(({ lines }) => lines.length));
  }

  /** Returns the description of a line, given the preceding state. Throws SYN010 or SYN017 if `tells` fails. */
  describe(log: number, index: number, values: StateVector): Description {
    // The result may hold references into the view, so a view can be reused only if it was never read.
    if (this.view === undefined || this.view.isRead) this.view = new View(this.system);
    const { view } = this;
    view.values = values;
    const line = this.logs[log]?.lines[index] as Line;
    const logged = callUserCode("tells", () => this.definition.tells(line, view.state)) as Description["logged"];
    if (logged !== undefined) requireStep(logged);
    const isBlank = logged !== undefined && (this.fields[log] as Fields).record(logged);
    if (!view.isRead) this.compare({ log, index, logged });
    return { logged, isBlank, readsState: view.isRead };
  }

  private compare(sample: Sample): void {
    const key = sample.index * this.logs.length + sample.log;
    const earlier = this.samples.get(key);
    if (earlier === undefined && this.samples.size < SAMPLES) this.samples.set(key, sample);
    if (earlier !== undefined && !isDeepStrictEqual(earlier.logged, sample.logged)) this.inconsistent ??= sample;
  }

  /** Calls `tells` on the sampled lines again, to detect results that depend on earlier calls. */
  repeatSamples(values: StateVector, mustStop: () => boolean): void {
    for (const sample of this.samples.values()) {
      if (this.inconsistent !== undefined || mustStop()) return;
      try {
        this.describe(sample.log, sample.index, values);
      } catch {
        this.inconsistent = sample;
      }
    }
  }

  /** Returns a message if `tells` was found to be impure. */
  impurity(): string | undefined {
    if (this.inconsistent === undefined) return undefined;
    const place = placeText(this.placeOf(this.inconsistent.log, this.inconsistent.index));
    return `tells returns a different result when called again for ${place}; it must not depend on earlier calls`;
  }

  /** Returns warnings for fields that are undefined on every line, either of all logs or of a single log. */
  unspecified(): string[] {
    const byLog = this.fields.map((fields) => fields.neverSpecified());
    const isSpecified = (path: string) => this.fields.some((fields) => fields.specifies(path));
    const warning = (where: string, paths: readonly string[]) =>
      paths.length === 0
        ? []
        : [`undefined in ${where} and therefore not checked: ${paths.slice(0, LISTED).join(", ")}`];
    const nowhere = [...new Set(byLog.flat())].filter((path) => !isSpecified(path));
    return [
      ...warning("every line", nowhere),
      ...byLog.flatMap((paths, log) => warning(`every line of ${this.nameOf(log)}`, paths.filter(isSpecified))),
    ];
  }

  nameOf(log: number): string {
    return this.logs[log]?.file ?? `log ${log + 1}`;
  }

  placeOf(log: number, index: number): LinePosition {
    const source = this.logs[log]?.sourceOf?.(index);
    return { line: index, ...(this.logs.length > 1 && { log }), ...(source && { source }) };
  }

  /** Runs a function and adds the file name and line number to any error it throws. */
  at<T>(log: number, index: number, run: () => T): T {
    try {
      return run();
    } catch (thrown) {
      throw errorAt(placeText(this.placeOf(log, index)), thrown);
    }
  }
}

/** Formats a position, for example `line 7 of server.log`. */
export function placeText({ line, log, source }: LinePosition): string {
  if (source !== undefined) return `line ${source.line} of ${source.file}`;
  return log === undefined ? `line ${line + 1}` : `line ${line + 1} of log ${log + 1}`;
}
