/**
 * The graph of a flow's positions, built on demand during the search. Each position is replayed when it is first seen,
 * no matter how many states it occurs in.
 *
 * A replay skips some code: the callbacks of `here`, finished scopes, and failed attempts. That is unsound if the
 * skipped code assigns to an outer variable. To detect this, a position keeps its full histories: those that lead to it
 * with nothing skipped. Every step from the position must have the same result for each of them.
 */
import { SynodError } from "synod";
import { runWithShiftedClocks } from "../../internal.ts";
import { CONNECTION_LOST } from "../outcome.ts";
import type { Instance } from "./event-loop.ts";
import { decoded, type Entry, encoded, type History, isInside } from "./history.ts";
import { type Beginning, type Position, replay, type Step, withoutNativePromises } from "./position.ts";
import { type Access, type Forgettable, notRepeatable, type Wait } from "./run.ts";
import { relevantStack } from "./stack.ts";

/** The maximum number of positions and rehearsed states that are cached per flow. Beyond it, the cache is cleared. */
const MAX_REMEMBERED = 100_000;
/** A position accepts a full history only if their number times the weight of the new one is below this budget. */
const HISTORY_BUDGET = 128;
/** The weight that skipped code adds to a full history. A `here` has one per state, so it weighs more. */
const WEIGHTS = { region: 1, here: 16 };
/** The maximum number of replays used to show that what a finished flow has left open has no effect. */
const MAX_PROBES = 32;

/** The entry for a call whose connection breaks. */
export const cutOf = (id: string): Entry => [id, { failed: CONNECTION_LOST, isCut: true }];

/** The inputs that distinguish one run of a flow from another. */
export interface Origin {
  readonly self: string;
  readonly index: number;
  readonly request: object;
}

export interface Vertex extends Position {
  /** The encoded origin and history, as stored in a state. */
  readonly text: string;
  readonly origin: Origin;
  readonly history: History;
  /** The operations that can complete next. */
  readonly ready: readonly Wait[];
  readonly edges: Map<string, { readonly entry: Entry; readonly to: Vertex }>;
  readonly fullHistories: FullHistory[];
  /** The callbacks of `here` that have been rehearsed, each paired with the state that it ran on. */
  readonly rehearsed: Set<string>;
  /** The stack traces of the waits that have been asked for, by id. */
  readonly stacks: Map<string, string | undefined>;
}

interface FullHistory {
  readonly steps: readonly Step[];
  readonly weight: number;
}

const stepsOf = (history: History): Step[] => history.map((entry) => ({ entry }));

export class Positions {
  private readonly beginningOf: (origin: Origin) => Beginning;
  private readonly vertices = new Map<string, Vertex>();
  private remembered = 0;
  /** The module instances of the latest replay. */
  private instances = new Map<object, Instance>();

  constructor(beginningOf: (origin: Origin) => Beginning) {
    this.beginningOf = beginningOf;
  }

  forget(): void {
    this.vertices.clear();
    this.remembered = 0;
  }

  of(origin: Origin, history: History): Vertex {
    return this.at(encoded([origin, history]));
  }

  at(text: string): Vertex {
    const known = this.vertices.get(text);
    if (known !== undefined) return known;
    const vertex = this.newVertex(text);
    if (++this.remembered > MAX_REMEMBERED) this.forget();
    this.vertices.set(text, vertex);
    return vertex;
  }

  /** Returns the position after one more entry. */
  after(from: Vertex, entry: Entry): Vertex {
    const label = encoded(entry);
    const known = from.edges.get(label);
    if (known !== undefined) return known.to;
    const stored = decoded(label) as Entry;
    const full = this.of(from.origin, [...from.history, stored]);
    const to = full.forgettable.reduce((vertex, region) => this.shortened(vertex, region), full);
    from.edges.set(label, { entry: stored, to });
    const weight = to === full ? 0 : WEIGHTS.region;
    try {
      for (const other of [...from.fullHistories])
        this.addFullHistory(to, [...other.steps, { entry: stored }], other.weight + weight);
      if (to !== full) this.addFullHistory(to, stepsOf(full.history), weight);
    } catch (thrown) {
      from.edges.delete(label);
      throw thrown;
    }
    return to;
  }

  /**
   * Checks that skipping a callback of `here` changes nothing. `effectOf` runs a callback on a copy of the state that
   * `state` encodes, and returns a string that encodes all its effects.
   */
  rehearse(from: Vertex, entry: Entry, state: string, effectOf: (access: Access) => string): void {
    const [id] = entry;
    const label = `${id} ${state}`;
    if (from.rehearsed.has(label)) return;
    const histories = [stepsOf(from.history), ...from.fullHistories.map(({ steps }) => steps)];
    const effects = histories.map((steps) => effectOf(this.accessAfter(from.origin, steps, id)));
    if (new Set(effects).size > 1) throw notRepeatable(this.beginningOf(from.origin).what);
    this.addFullHistory(
      this.after(from, entry),
      [...stepsOf(from.history), { entry, rehearse: effectOf }],
      WEIGHTS.here,
    );
    from.rehearsed.add(label);
    this.remembered++;
  }

  /** Returns the callback of a `here`. It may change the flow's variables, so each run of it needs its own replay. */
  accessOf({ origin, history }: Vertex, id: string): Access {
    return this.accessAfter(origin, stepsOf(history), id);
  }

  private accessAfter(origin: Origin, steps: readonly Step[], id: string): Access {
    const wait = this.replayed(origin, steps).waits.find((each) => each.id === id);
    if (wait?.kind !== "here") throw notRepeatable(this.beginningOf(origin).what);
    return wait.access;
  }

  /** Returns the position from which a durable flow resumes after a crash. Its open transactions restart. */
  reopened({ origin, history, connections }: Vertex): Vertex {
    const kept: Entry[] = [];
    for (const entry of history) {
      const isUndone = connections.some(({ id }) => isInside(entry[0], id));
      // Code outside a transaction may have depended on it.
      if (!isUndone && (connections.length === 0 || this.tried(origin, [...kept, entry]))) kept.push(entry);
    }
    return this.of(origin, kept);
  }

  /** Returns the stack trace of the code that started a wait. */
  stackOf({ origin, history, stacks }: Vertex, id: string): string | undefined {
    if (stacks.has(id)) return stacks.get(id);
    const { waits } = replay(this.beginningOf(origin), stepsOf(history), {
      instances: new Map(),
      capturesStacks: true,
    });
    const stack = waits.find((wait) => wait.id === id)?.stack;
    stacks.set(id, stack && relevantStack(stack));
    return stacks.get(id);
  }

  private newVertex(text: string): Vertex {
    const [origin, history] = decoded(text) as [Origin, History];
    const { what } = this.beginningOf(origin);
    const position = this.replayedTwice(origin, history);
    if (position.ended === undefined && position.waits.length === 0) throw stuck(what);
    const waits = this.isFinished({ ...position, origin, history }) ? [] : position.waits;
    const ready = readyAmong(waits);
    // Code that attaches no rejection handler does not expect the call to fail, so by default it does not.
    const abandoned = [...position.abandoned].filter((id) => this.tried(origin, [...history, cutOf(id)]));
    const links = { edges: new Map(), fullHistories: [], rehearsed: new Set<string>(), stacks: new Map() };
    return { ...position, text, origin, history, ready, abandoned: new Set(abandoned), ...links };
  }

  /**
   * Replays a history twice to detect nondeterminism. The second replay sees shifted clocks, and whatever the first one
   * left in module variables.
   */
  private replayedTwice(origin: Origin, history: History): Position {
    this.instances = new Map();
    const run = () => this.replayed(origin, stepsOf(history));
    const first = withoutNativePromises(run);
    if (runWithShiftedClocks(() => this.tried(origin, history))?.signature === first.signature) return first;
    const { what } = this.beginningOf(origin);
    throw new SynodError("impure", `${what} is not deterministic: it behaves differently when it runs again`, {
      hint: 'It must not depend on clocks, random numbers or memory that outlives it, such as a limiter or cache from a package. See "Shared memory" in docs/extras/services.md.',
    });
  }

  private replayed(origin: Origin, steps: readonly Step[]): Position {
    for (const [key, { isReusable }] of this.instances) if (!isReusable) this.instances.delete(key);
    return replay(this.beginningOf(origin), steps, { instances: this.instances });
  }

  /** Replays a history that the search has not reached, so its errors are ignored. */
  private tried(origin: Origin, history: History): Position | undefined {
    try {
      return this.replayed(origin, stepsOf(history));
    } catch {
      return undefined;
    }
  }

  /**
   * Returns whether a flow has ended and left nothing but timers and responses with no effect, such as a timer that
   * lost a race. `inFlight` has the outcomes of the calls whose responses are delayed.
   */
  isFinished(from: Position & Pick<Vertex, "origin" | "history">, inFlight: History = []): boolean {
    let probes = MAX_PROBES;
    const entriesOf = ({ id, kind }: Wait): Entry[] => {
      if (kind === "timer") return [[id, {}]];
      return inFlight.filter(([each]) => each === id).flatMap((entry) => [entry, cutOf(id)]);
    };
    const isFinishedAt = (history: History, { ended, waits }: Position): boolean => {
      if (ended === undefined || waits.some((wait) => entriesOf(wait).length === 0)) return false;
      return readyAmong(waits)
        .flatMap(entriesOf)
        .every((entry) => {
          if (probes-- <= 0) return false;
          const next = this.tried(from.origin, [...history, entry]);
          // A lost connection that the code does not handle is found while the flow still runs.
          return next === undefined ? entry[1].isCut : isFinishedAt([...history, entry], next);
        });
    };
    return isFinishedAt(from.history, from);
  }

  /** Returns the position with a region's contents removed, unless that changes the flow's next operations. */
  private shortened(vertex: Vertex, { id, since, outcome }: Forgettable): Vertex {
    const { origin, history, signature } = vertex;
    const rest = history.filter(([each], at) => at < since || !isInside(each, id));
    if (rest.length === history.length) return vertex;
    const shorter: History = outcome === undefined ? rest : [...rest, [id, outcome]];
    return this.tried(origin, shorter)?.signature === signature ? this.of(origin, shorter) : vertex;
  }

  /** Adds a full history. Throws SYN006 if it does not lead to the position, or diverges at a known step. */
  private addFullHistory(vertex: Vertex, steps: readonly Step[], weight: number): void {
    const { signature } = this.replayed(vertex.origin, steps);
    if (signature !== vertex.signature) throw notRepeatable(this.beginningOf(vertex.origin).what);
    if (vertex.fullHistories.length * weight >= HISTORY_BUDGET) return;
    vertex.fullHistories.push({ steps, weight });
    vertex.rehearsed.clear();
    for (const { entry, to } of vertex.edges.values()) {
      const isShortened = to.history.length <= vertex.history.length;
      this.addFullHistory(to, [...steps, { entry }], weight + (isShortened ? WEIGHTS.region : 0));
    }
  }
}

const connectionOf = (wait: Wait) => (wait.kind === "call" ? wait.connection : undefined);

/** A connection carries its calls in order, and a timer cannot overtake an older one with an equal or shorter delay. */
function readyAmong(waits: readonly Wait[]): Wait[] {
  const blocks = (older: Wait, wait: Wait) => {
    if (older.kind === "timer" && wait.kind === "timer")
      return older.delay !== undefined && wait.delay !== undefined && older.delay <= wait.delay;
    if (older.kind === "immediate") return wait.kind === "immediate";
    return connectionOf(older) !== undefined && connectionOf(older) === connectionOf(wait);
  };
  return waits.filter((wait, place) => !waits.slice(0, place).some((older) => blocks(older, wait)));
}

function stuck(what: string): SynodError {
  return new SynodError("badDefinition", `${what} waits for a promise that nothing can settle`, {
    hint: "No call or timer of this flow is open. A flow cannot wait for a promise of another flow.",
  });
}
