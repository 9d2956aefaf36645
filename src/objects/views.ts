/**
 * Finds the object behind a state. The engines know only views, so each view of a node has a *representative*: the
 * first history that has led to it. That is sound only if the view is complete, so other histories that lead to the
 * same view become its *twins*, and must take each of its steps with the same result.
 *
 * The simulator never returns to an earlier state. It keeps one live object, and adds nothing to the table.
 */
import { memoised } from "../base/memo.ts";
import type { NodeRun } from "../define/host.ts";
import { SynodError } from "../errors.ts";
import { sameValue } from "../values/value.ts";
import { SAVED } from "./definition.ts";
import {
  type Cause,
  extended,
  type History,
  type Input,
  inputFor,
  isCreation,
  isSameHistory,
  textOfInput,
} from "./history.ts";
import { fieldDifference, notDeterministic } from "./messages.ts";
import { mismatchOf } from "./mismatch.ts";
import { builtAfresh, Pool } from "./pool.ts";
import { digestOfResult, keyOf, type Result, resultOf } from "./result.ts";
import type { EngineContext, Live, Stepper } from "./stepper.ts";

interface Entry {
  readonly key: string;
  readonly representative: History;
  readonly twins: Twin[];
  /** By the text of their input. */
  readonly steps: Map<string, Known>;
}

/**
 * How a twin has come to its view:
 * - `merged`: from another view, or by a run that is being confirmed;
 * - `silent`: by one step of the representative that leaves the view as it is, but may have filled a buffer;
 * - `next`: by one step of a twin of those kinds, where a difference that was hidden may show later;
 * - `later`: by more steps than that.
 */
type Kind = "merged" | "silent" | "next" | "later";

interface Twin {
  readonly history: History;
  readonly kind: Kind;
}

/** A step from a view, the history that took it first, and the digest of its result. */
interface Known {
  readonly input: Input;
  readonly history: History;
  readonly digest: string;
}

/** A history together with its state. */
interface Position {
  readonly history: History;
  readonly state: object;
}

/** Each twin repeats all steps from its view, so a view gets fewer of them once its node has had many comparisons. */
const THOROUGH_COMPARISONS = 5000;

const MOST_TWINS: Record<"atFirst" | "afterwards", Record<Kind, number>> = {
  atFirst: { merged: 2, silent: 32, next: 2, later: 1 },
  afterwards: { merged: 1, silent: 1, next: 1, later: 0 },
};

/** `source` is undefined for a step of the representative. */
function kindAfter(source: Kind | undefined, isSilent: boolean): Kind {
  if (source === undefined) return isSilent ? "silent" : "merged";
  return (source === "merged" || source === "silent") && !isSilent ? "next" : "later";
}

export class Views {
  private readonly stepper: Stepper;
  private readonly pool: Pool;
  private readonly entries = new Map<string, Entry>();
  /** Returns a history that another system has for a view. */
  private readonly elsewhere: (key: string) => History | undefined;
  private readonly pending: (readonly [Entry, Twin, Known])[] = [];
  private comparisons = 0;
  /** Where the simulator is, and where the last confirmed run has ended. */
  private current: Position | undefined;
  private confirmed: Position | undefined;
  /** An engine may swallow an error and try again, but no later result can be trusted. */
  private failure: SynodError | undefined;

  constructor(stepper: Stepper, elsewhere: Views["elsewhere"]) {
    this.stepper = stepper;
    this.pool = new Pool(stepper);
    this.elsewhere = elsewhere;
  }

  historyFor(key: string): History | undefined {
    return this.entries.get(key)?.representative;
  }

  /** Takes a step for an engine, and returns the new state. Rethrows what the user's code throws. */
  step(state: object, cause: Cause, engine: EngineContext): object {
    if (this.failure !== undefined) throw this.failure;
    const entry = isCreation(cause) ? undefined : this.entryOf(state);
    const before = entry && this.objectFor(entry.representative, entry.key);
    const step = this.stepper.take(before, cause, { engine, notesOutputs: true });
    const result = resultOf(this.stepper, step);
    const history = this.note(entry, entry?.representative, result);
    this.release(history, step.after);
    this.compareTwins();
    if (result.state === undefined) throw result.thrown;
    return result.state;
  }

  /** Like `step`, but with the object that has had the very run of the simulator. */
  stepInRun(state: object, cause: Cause, engine: EngineContext): object {
    if (this.failure !== undefined) throw this.failure;
    const position = isCreation(cause) ? undefined : this.positionOf(state);
    const before = position && this.pool.take(position.history, (live) => this.requireState(live, position.state));
    const step = this.stepper.take(before, cause, { engine, notesOutputs: false });
    if (step.after === undefined) throw step.thrown;
    const after = this.stepper.stateOf(step.after);
    // The engine discards a step that has reached a bound.
    if (step.isCutOff && !sameValue(after, state)) this.stepper.dispose(step.after);
    else {
      this.current = { history: extended(position?.history, step.input), state: after };
      this.pool.keep(this.current.history, step.after);
    }
    return after;
  }

  /** Gives a new object exactly the node's events, and compares each of its steps with what is known of that view. */
  confirm({ state: start, events, isContinuation }: NodeRun): void {
    if (this.failure !== undefined) throw this.failure;
    const { stepper, confirmed } = this;
    let state = start as object;
    let history =
      isContinuation && confirmed && sameValue(confirmed.state, state)
        ? confirmed.history
        : this.entryOf(state).representative;
    let live: Live | undefined = builtAfresh(stepper, history);
    this.requireState(live, state);
    for (const event of events) {
      const input = inputFor(event, Reflect.get(state, SAVED));
      if (input === undefined) continue;
      const entry = isCreation(input.cause) ? undefined : this.entryOf(state);
      if (entry === undefined) stepper.dispose(live);
      const step = stepper.take(entry && live, input.cause, { chose: input.chose, notesOutputs: true });
      const result = resultOf(this.stepper, step);
      const next = this.note(entry, history, result);
      live = step.after;
      if (result.state === undefined || result.isCutOff) break;
      history = next ?? extended(history, input, textOfInput(input));
      state = result.state;
    }
    stepper.dispose(live);
    if (!isContinuation) this.confirmed = { history, state };
    // A verdict on how the run goes on rests on the steps that it has not taken.
    this.addTwin(this.entryOf(state), { history, kind: "merged" }, "in any case");
    this.compareTwins();
  }

  private positionOf(state: object): Position {
    const { current } = this;
    if (current !== undefined && sameValue(current.state, state)) return current;
    return { history: this.entryOf(state).representative, state };
  }

  private entryOf(state: object): Entry {
    const key = keyOf(state);
    return memoised(this.entries, key, () => {
      const { current } = this;
      const history = current && sameValue(current.state, state) ? current.history : this.elsewhere(key);
      if (history !== undefined) return newEntry(key, history);
      throw new SynodError("badDefinition", `${this.stepper.identity.self} has a state that no object of it has had`, {
        hint: "Only the handlers of an object node can change its state, so neither extendNode nor a test can.",
      });
    });
  }

  private objectFor(history: History, key: string): Live {
    return this.pool.take(history, (live) => {
      if (keyOf(this.stepper.stateOf(live)) === key) return;
      const state = this.stepper.stateOf(builtAfresh(this.stepper, history));
      this.requireState(live, state);
      this.fail(notDeterministic(this.stepper, "the same steps lead to another view than before"));
    });
  }

  private requireState(live: Live, expected: object): void {
    const state = this.stepper.stateOf(live);
    if (sameValue(state, expected)) return;
    this.fail(notDeterministic(this.stepper, `after the same steps, ${fieldDifference(expected, state)}`));
  }

  /** Keeps an object only if the table has its history. */
  private release(history: History | undefined, live: Live | undefined): void {
    if (history !== undefined && live !== undefined) this.pool.keep(history, live);
    else this.stepper.dispose(live);
  }

  /**
   * Compares a step with what is known of its view, which is undefined if it has created the object. Returns the history
   * that it leads to, if the table has taken that.
   */
  private note(
    from: Entry | undefined,
    history: History | undefined,
    result: Result,
    source?: Kind,
  ): History | undefined {
    const { input, state, isCutOff } = result;
    const text = textOfInput(input);
    const key = state && keyOf(state);
    if (from !== undefined && history !== undefined)
      this.learn(from, text, { input, history, digest: digestOfResult(result, key) });
    if (key === undefined || isCutOff) return undefined;
    const next = extended(history, input, text);
    const to = this.entries.get(key);
    if (to === undefined) {
      this.entries.set(key, newEntry(key, next));
      return next;
    }
    return this.addTwin(to, { history: next, kind: kindAfter(source, to === from) }) ? next : undefined;
  }

  private learn(entry: Entry, text: string, step: Known): void {
    const known = entry.steps.get(text);
    if (known === undefined) {
      entry.steps.set(text, step);
      for (const twin of [{ history: entry.representative, kind: "merged" } as const, ...entry.twins])
        if (!isSameHistory(twin.history, step.history)) this.pending.push([entry, twin, step]);
    }
    // If one history gives two results, the audit can say better why.
    else if (known.digest !== step.digest && known.history !== step.history)
      this.fail(mismatchOf(this.stepper, step.input, known.history, step.history));
  }

  private addTwin(entry: Entry, twin: Twin, when: "if there is room" | "in any case" = "if there is room"): boolean {
    const { representative, twins, steps } = entry;
    if ([representative, ...twins.map(({ history }) => history)].some((each) => isSameHistory(each, twin.history)))
      return false;
    const alike = twins.filter(({ kind }) => kind === twin.kind);
    const room = MOST_TWINS[this.comparisons < THOROUGH_COMPARISONS ? "atFirst" : "afterwards"][twin.kind];
    if (alike.length >= room && when === "if there is room") return false;
    if (alike.length > room) twins.splice(twins.indexOf(alike.at(-1) as Twin), 1);
    twins.push(twin);
    for (const known of steps.values()) this.pending.push([entry, twin, known]);
    return true;
  }

  private compareTwins(): void {
    for (let next = this.pending.pop(); next !== undefined; next = this.pending.pop()) {
      const [entry, { history, kind }, { input }] = next;
      this.comparisons++;
      const before = this.objectFor(history, entry.key);
      const step = this.stepper.take(before, input.cause, { chose: input.chose, notesOutputs: true });
      this.release(this.note(entry, history, resultOf(this.stepper, step), kind), step.after);
    }
  }

  private fail(failure: SynodError): never {
    this.failure = failure;
    throw failure;
  }
}

const newEntry = (key: string, representative: History): Entry => ({
  key,
  representative,
  twins: [],
  steps: new Map(),
});
