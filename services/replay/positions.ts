/**
 * The graph of a flow's positions, built as the search asks for it. Each position is replayed when it is first seen,
 * however many states it occurs in.
 *
 * A replay skips some code: the callbacks of `here`, finished scopes, and failed attempts. That is wrong if this code
 * assigns to an outer variable. So a position keeps its twins, which are the histories that lead to it with nothing
 * skipped, and every step from the position must have the same result for its twins.
 */
import { SynodError, withShiftedClocks } from "synod";
import { CONNECTION_LOST } from "../outcome.ts";
import type { Instance } from "./event-loop.ts";
import { decoded, type Entry, encoded, type History, isInside, plainText, reversed } from "./history.ts";
import { type Beginning, type Position, replay, type Step, withoutNativePromises } from "./position.ts";
import { type Access, type Forgettable, notRepeatable, type Wait } from "./run.ts";
import { relevantStack } from "./stack.ts";

/** The maximum number of positions and rehearsed states that a flow remembers. It starts afresh after that. */
const MAX_REMEMBERED = 100_000;
/** A position takes another twin while the number of its twins, times the weight of the new one, is below this. */
const TWIN_BUDGET = 128;
/** What skipped code adds to the weight of a twin. A `here` has a twin for each state, so it weighs more. */
const WEIGHTS = { region: 1, here: 16 };
/** The maximum number of replays spent on showing that the timers left by a flow do nothing. */
const MAX_TIMER_PROBES = 32;

/** The maximum number of results with which a failing flow is followed through its `finally` blocks. */
const MAX_CLEANUPS = 10;

const DEPENDS_ON_ORDER =
  "depends on the order of keys in its request or in a result, which is always sorted; use an array if order matters";

/** The entry for a call whose connection breaks. */
export const cutOf = (id: string): Entry => [id, { failed: CONNECTION_LOST, isCut: true }];

/** What distinguishes the runs of one flow. */
export interface Origin {
  readonly self: string;
  readonly index: number;
  readonly request: object;
}

export interface Vertex extends Position {
  /** The origin and the history, as a state stores them. */
  readonly text: string;
  readonly origin: Origin;
  readonly history: History;
  /** The waits that can end next. */
  readonly ready: readonly Wait[];
  readonly edges: Map<string, { readonly entry: Entry; readonly to: Vertex }>;
  readonly twins: Twin[];
  /** The callbacks of `here` that have been rehearsed, each with the state that it had. */
  readonly rehearsed: Set<string>;
}

interface Twin {
  readonly steps: readonly Step[];
  readonly weight: number;
}

const stepsOf = (history: History): Step[] => history.map((entry) => ({ entry }));

export class Positions {
  private readonly beginningOf: (origin: Origin) => Beginning;
  /** Whether the flow may create native promises that it does not wait for, as generators always could. */
  private readonly isLenient: boolean;
  private readonly vertices = new Map<string, Vertex>();
  private remembered = 0;
  /** The module instances of the latest replay. */
  private instances = new Map<object, Instance>();

  constructor(beginningOf: (origin: Origin) => Beginning, isLenient: boolean) {
    this.beginningOf = beginningOf;
    this.isLenient = isLenient;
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
      for (const twin of [...from.twins]) this.addTwin(to, [...twin.steps, { entry: stored }], twin.weight + weight);
      if (to !== full) this.addTwin(to, stepsOf(full.history), weight);
    } catch (thrown) {
      from.edges.delete(label);
      throw thrown;
    }
    return to;
  }

  /**
   * Checks that skipping a callback of `here` changes nothing. `effectOf` runs a callback on a copy of the state that
   * `state` describes, and returns a string that stands for all that it did.
   */
  rehearse(from: Vertex, entry: Entry, state: string, effectOf: (access: Access) => string): void {
    const [id] = entry;
    const label = `${id} ${state}`;
    if (from.rehearsed.has(label)) return;
    const histories = [stepsOf(from.history), ...from.twins.map(({ steps }) => steps)];
    const effects = histories.map((steps) => effectOf(this.accessAfter(from.origin, steps, id)));
    if (new Set(effects).size > 1) throw notRepeatable(this.beginningOf(from.origin).what);
    this.addTwin(this.after(from, entry), [...stepsOf(from.history), { entry, rehearse: effectOf }], WEIGHTS.here);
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

  /** Returns whether a flow survives a lost connection. Its next calls succeed, in case they only clean up. */
  handlesLoss(vertex: Vertex, id: string): boolean {
    const history = [...vertex.history, cutOf(id)];
    for (let cleanups = 0; cleanups < MAX_CLEANUPS && vertex.ended === undefined; cleanups++) {
      const { ended, waits = [] } = this.tried(vertex.origin, history) ?? {};
      const newest = waits.at(-1);
      if (ended !== undefined || newest === undefined)
        return plainText(ended) !== plainText({ failed: CONNECTION_LOST });
      history.push([newest.id, {}]);
    }
    return true;
  }

  /** Returns the position from which a durable flow goes on after a crash. Its open transactions start again. */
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
  stackOf({ origin, history }: Vertex, id: string): string | undefined {
    const { waits } = replay(this.beginningOf(origin), stepsOf(history), {
      instances: new Map(),
      capturesStacks: true,
    });
    const stack = waits.find((wait) => wait.id === id)?.stack;
    return stack && relevantStack(stack);
  }

  private newVertex(text: string): Vertex {
    const [origin, history] = decoded(text) as [Origin, History];
    const { what } = this.beginningOf(origin);
    const position = this.replayedTwice(origin, history);
    if (position.ended === undefined && position.waits.length === 0) throw stuck(what);
    const waits = this.isFinished(origin, history, position, { left: MAX_TIMER_PROBES }) ? [] : position.waits;
    const ready = readyAmong(waits);
    // Code that leaves a promise without a handler does not expect it to fail, and gets no such fault by default.
    const abandoned = [...position.abandoned].filter((id) => this.tried(origin, [...history, cutOf(id)]));
    const links = { edges: new Map(), twins: [], rehearsed: new Set<string>() };
    return { ...position, text, origin, history, ready, abandoned: new Set(abandoned), ...links };
  }

  /**
   * The second replay sees other clocks, another order of keys, and whatever the first one has left in the variables
   * of its modules.
   */
  private replayedTwice(origin: Origin, history: History): Position {
    this.instances = new Map();
    const run = () => this.replayed(origin, stepsOf(history));
    const first = this.isLenient ? run() : withoutNativePromises(run);
    const agrees = (given: readonly [Origin, History]) =>
      withShiftedClocks(() => this.tried(...given))?.signature === first.signature;
    if (agrees(reversed([origin, history]))) return first;
    if (agrees([origin, history])) return { ...first, warnings: new Set([...first.warnings, DEPENDS_ON_ORDER]) };
    const { what } = this.beginningOf(origin);
    throw new SynodError("impure", `${what} is not deterministic: it behaves differently when it runs again`, {
      hint: 'It must not depend on clocks, random numbers or memory that outlives it, such as a limiter or cache from a package. See "Shared memory" in docs/guides/services.md.',
    });
  }

  private replayed(origin: Origin, steps: readonly Step[]): Position {
    for (const [key, { isReusable }] of this.instances) if (!isReusable) this.instances.delete(key);
    return replay(this.beginningOf(origin), steps, { instances: this.instances });
  }

  /** Replays a history that the search has not reached, and whose errors therefore do not count. */
  private tried(origin: Origin, history: History): Position | undefined {
    try {
      return this.replayed(origin, stepsOf(history));
    } catch {
      return undefined;
    }
  }

  /** Returns whether a flow has ended and left at most timers that do nothing, such as that of a won race. */
  private isFinished(origin: Origin, history: History, at: Position | undefined, probes: { left: number }): boolean {
    if (at?.ended === undefined || at.waits.some(({ kind }) => kind !== "timer")) return false;
    return readyAmong(at.waits).every(({ id }) => {
      const longer: History = [...history, [id, {}]];
      return probes.left-- > 0 && this.isFinished(origin, longer, this.tried(origin, longer), probes);
    });
  }

  /** Returns the position without the contents of a region, unless the flow would notice that at once. */
  private shortened(vertex: Vertex, { id, since, outcome }: Forgettable): Vertex {
    const { origin, history, signature } = vertex;
    const rest = history.filter(([each], at) => at < since || !isInside(each, id));
    if (rest.length === history.length) return vertex;
    const shorter: History = outcome === undefined ? rest : [...rest, [id, outcome]];
    return this.tried(origin, shorter)?.signature === signature ? this.of(origin, shorter) : vertex;
  }

  /** Throws SYN006 if a history that should lead to a position does not, or if they part ways at a known step. */
  private addTwin(vertex: Vertex, steps: readonly Step[], weight: number): void {
    const { signature } = this.replayed(vertex.origin, steps);
    if (signature !== vertex.signature) throw notRepeatable(this.beginningOf(vertex.origin).what);
    if (vertex.twins.length * weight >= TWIN_BUDGET) return;
    vertex.twins.push({ steps, weight });
    vertex.rehearsed.clear();
    for (const { entry, to } of vertex.edges.values()) {
      const isShortened = to.history.length <= vertex.history.length;
      this.addTwin(to, [...steps, { entry }], weight + (isShortened ? WEIGHTS.region : 0));
    }
  }
}

const connectionOf = (wait: Wait) => (wait.kind === "call" ? wait.connection : undefined);

/** A connection carries its calls in order, and a timer cannot overtake an older one whose delay is no longer. */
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
