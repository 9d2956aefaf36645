/**
 * An exhaustive search on sets of states. It computes the reachable states by saturation and evaluates the properties on
 * them. If a property is violated or model code throws, it searches again in layers to find a shortest run.
 *
 * The work is written as generators that pause often, so that it can run in time slices. No decision depends on time.
 */
import { performance } from "node:perf_hooks";
import { isAskedToEnd } from "../../base/running.ts";
import type { Ending, Possible } from "../../define/liveness.ts";
import { isEnding, isEvaluable, type Property, sometimes } from "../../define/property.ts";
import { cutOffsIn, type System } from "../../define/system.ts";
import { IMPURE, SynodError } from "../../errors.ts";
import { Evaluator } from "../evaluation/evaluator.ts";
import { exceededSince, type LimitKind, type Limits } from "../limits.ts";
import { Space } from "../space.ts";
import { Layers } from "./layers.ts";
import { Saturation } from "./saturation.ts";
import { type Hit, PropertyThrew, SetEvaluator } from "./set-evaluator.ts";
import { Sets } from "./sets.ts";
import { betterOrder } from "./sifting.ts";
import { EMPTY, type Roots } from "./store.ts";

export interface DiagramOptions {
  readonly limits: Limits;
  /** Keep searching until all of these properties are violated. By default, the first violation stops the search. */
  readonly until?: readonly string[] | undefined;
  /** Whether this is one stage of a staged search, which cannot decide progress properties. */
  readonly isPart?: boolean;
  /** These exist for tests. They make small searches sift, evaluate partial sets and collect garbage. */
  readonly firstCheckpoint?: number;
  readonly collectAt?: (live: number) => number;
}

/** The work after which the states found so far are first evaluated and sifted, and its growth between checkpoints. */
const FIRST_CHECKPOINT = 50_000;
const CHECKPOINT_GROWTH = 4;
/** The number of checkpoints at which the levels may be reordered. */
const SIFTINGS = 4;
/** Saturation may never leave one infinite component, so a checkpoint adds layers for this share of the work so far. */
const SHARE_OF_LAYERS = 1 / 16;
/** The states are counted for the progress line whenever the work has grown by this factor. */
const COUNT_GROWTH = 1.25;
const TURNS = 64;
/** The number of states that the final audits recheck. */
const AUDITED = 256;

const collectAt = (live: number) => Math.max(2 ** 25, 2 * live);

/** Abandons an operation at a limit. */
class Stopped extends Error {
  readonly limit: LimitKind;

  constructor(limit: LimitKind) {
    super(limit);
    this.limit = limit;
  }
}

/** An exception in model code, with the states of a run that leads to it. */
export class ThrownOnRun extends Error {
  readonly run: readonly Int32Array[];

  constructor(cause: unknown, run: readonly Int32Array[]) {
    super("model code threw", { cause });
    this.run = run;
  }
}

/** A violation, or a witness that was reached. Its depth and run are known once the layers have reached it. */
interface Decision {
  readonly depth?: number;
  readonly run?: readonly Int32Array[];
}

/** The terminal states that a bound leaves undecided: their number, and the bounds and depth of the shallowest. */
interface OpenEnds {
  readonly ends: number;
  readonly bounds: readonly string[];
  readonly steps: number;
}

type Work<Result = void> = Generator<void, Result>;

export class DiagramSearch<State> {
  readonly space: Space<State>;
  readonly sets: Sets;
  readonly evaluator: Evaluator<State>;
  readonly decided = new Map<Property<State>, Decision>();
  /** The evaluator of each progress property's goal. */
  readonly goals = new Map<Possible<State> | Ending<State>, SetEvaluator<State>>();
  /** The progress properties that hold, those whose goal no state satisfies, and those that a bound leaves open. */
  readonly held = new Set<Property<State>>();
  readonly vacuous: string[] = [];
  readonly openEnds = new Map<Property<State>, OpenEnds>();
  stoppedBy: LimitKind | undefined;
  /** Whether the properties have been evaluated on every reachable state. */
  isComplete = false;
  /** The number of states on which the properties have been evaluated, and the number found. */
  checked = 0n;
  found = 0n;
  /** Random reachable states, drawn by the final audit. */
  sample: readonly Int32Array[] = [];
  private readonly options: DiagramOptions;
  private readonly properties: SetEvaluator<State>;
  private readonly exceeded: () => LimitKind | undefined;
  private work: Work | undefined;
  /** These fields hold every node that survives a garbage collection. */
  private saturation: Saturation | undefined;
  private layers: Layers | undefined;
  private reached = EMPTY;
  private readonly kept = { steps: EMPTY, lost: EMPTY, frontier: EMPTY, target: EMPTY };

  constructor(system: System<State>, properties: readonly Property<State>[], options: DiagramOptions) {
    this.options = options;
    this.exceeded = exceededSince(performance.now(), options.limits);
    this.space = new Space(system);
    this.sets = new Sets(this.space, { poll: this.poll, collectAt: options.collectAt ?? collectAt });
    this.evaluator = new Evaluator(this.space, properties.filter(isEvaluable));
    this.properties = new SetEvaluator(this.sets, this.evaluator);
    for (const property of options.isPart ? [] : properties)
      if (property.kind === "possible" || isEnding(property))
        this.goals.set(property, this.evaluatorOf(property.name, property.goal));
    this.work = this.search();
  }

  private evaluatorOf(name: string, test: (state: State) => boolean): SetEvaluator<State> {
    return new SetEvaluator(this.sets, new Evaluator(this.space, [sometimes(name, test)]));
  }

  get isDone(): boolean {
    return this.work === undefined || this.stoppedBy !== undefined;
  }

  /** The number of layers, if the result comes from a search in layers. */
  get depth(): number | undefined {
    return this.layers !== undefined && this.layers.visited === this.reached ? this.layers.all.length : undefined;
  }

  private get violations(): Property<State>[] {
    return [...this.decided.keys()].filter(({ kind }) => kind !== "sometimes");
  }

  /** Whether the search has found the violations that stop it. */
  private get isViolated(): boolean {
    const names = this.violations.map(({ name }) => name);
    return names.length > 0 && (this.options.until ?? []).every((name) => names.includes(name));
  }

  interrupt(): void {
    this.stoppedBy ??= "interrupted";
  }

  /** Searches for about `milliseconds`, or until done. Throws ThrownOnRun if model code throws in a known state. */
  run(milliseconds: number): void {
    const deadline = performance.now() + milliseconds;
    try {
      while (!this.isDone) {
        if (this.work?.next().done) this.work = undefined;
        else this.poll(false);
        if (performance.now() >= deadline) return;
      }
    } catch (thrown) {
      this.work = undefined;
      if (!(thrown instanceof Stopped)) throw thrown;
      this.stoppedBy = thrown.limit;
    }
  }

  private readonly poll = (isFull: boolean): void => {
    const limit = isFull ? "memory" : isAskedToEnd() ? "interrupted" : this.exceeded();
    if (limit !== undefined) throw new Stopped(limit);
  };

  private readonly roots: Roots = (moved) => {
    const { kept } = this;
    this.saturation?.move(moved);
    this.layers?.move(moved);
    this.reached = moved(this.reached);
    for (const name of Object.keys(kept) as (keyof typeof kept)[]) kept[name] = moved(kept[name]);
  };

  private *search(): Work {
    if (this.options.limits.maxDepth < Number.POSITIVE_INFINITY) yield* this.searchInLayers();
    else yield* this.searchBySaturation();
    if (!this.isComplete) return;
    this.isComplete = false;
    yield* this.audit();
    this.isComplete = true;
    for (const [property, goal] of this.goals)
      if (!this.decided.has(property))
        yield* this.withRuns(
          isEnding(property) ? this.decideEnding(property, goal) : this.decidePossible(property, goal),
        );
  }

  private *searchBySaturation(): Work {
    try {
      yield* this.saturate();
    } catch (thrown) {
      if (thrown instanceof Stopped) throw thrown;
      this.sets.store.top = 0;
      this.saturation = undefined;
      // The layers either throw again with a shortest run, or find a violation that comes earlier.
      yield* this.searchInLayers();
      if (this.isViolated) return;
      throw thrown instanceof PropertyThrew ? thrown.cause : thrown;
    }
    const { violations } = this;
    if (violations.length === 0) return;
    if (this.isViolated) yield* this.searchInLayers();
    else yield* this.findRunsTo(violations);
    if (this.isViolated || violations.every((property) => this.decided.has(property))) return;
    throw new SynodError("notReproduced", `no run leads to the violation of ${violations[0]?.name}`, IMPURE);
  }

  private *saturate(): Work {
    const { sets } = this;
    const { store } = sets;
    let due = this.options.firstCheckpoint ?? FIRST_CHECKPOINT;
    this.saturation = new Saturation(store, sets.relation, sets.initial());
    for (let checkpoint = 0; !(yield* this.saturateFor(this.saturation, due)); checkpoint++) {
      yield* this.addLayersFor(SHARE_OF_LAYERS * due);
      yield* this.examine(store.union(this.saturation.found(), this.layers!.visited));
      this.layers = undefined;
      if (this.isViolated) break;
      const found = this.saturation.found();
      const order = checkpoint < SIFTINGS && found !== EMPTY ? yield* betterOrder(store, found) : undefined;
      if (order !== undefined) {
        sets.reorder(order);
        this.saturation = new Saturation(store, sets.relation, sets.initial());
      }
      due *= CHECKPOINT_GROWTH;
    }
    this.reached = this.saturation.result;
    this.saturation = undefined;
    if (this.isViolated) return;
    store.collectIfDue(this.roots);
    yield* this.examine(this.reached);
    this.isComplete = true;
  }

  /** Continues a saturation for an amount of work, and returns whether it is complete. */
  private *saturateFor(saturation: Saturation, work: number): Work<boolean> {
    const { store } = this.sets;
    const end = store.work + work;
    let countAt = store.work + work / CHECKPOINT_GROWTH;
    while (saturation.result === EMPTY && store.work < end) {
      for (let left = TURNS; left > 0 && saturation.result === EMPTY && store.work < end; left--) saturation.turn();
      store.collectIfDue(this.roots);
      if (store.work >= countAt) {
        this.count(saturation.found());
        countAt = COUNT_GROWTH * store.work;
      }
      yield;
    }
    return saturation.result !== EMPTY;
  }

  private count(set: number): bigint {
    const { paths } = this.sets.store.measure(set);
    if (paths > this.found) this.found = paths;
    return paths;
  }

  private *addLayersFor(work: number): Work {
    const { store } = this.sets;
    const end = store.work + work;
    this.layers = new Layers(this.sets);
    while (store.work < end && (yield* this.addLayer(this.layers)));
  }

  /** Adds the next layer, and returns whether there was one. */
  private *addLayer(layers: Layers): Work<boolean> {
    const next = layers.next();
    if (next === EMPTY) return false;
    layers.add(next);
    this.sets.store.collectIfDue(this.roots);
    yield;
    return true;
  }

  /** Evaluates all but the `possible` properties on a set of reachable states and the steps from them. */
  private *examine(set: number): Work {
    const states = this.count(set);
    this.note(yield* this.properties.hitsIn(set, "states"));
    if (!this.isViolated) this.note(yield* this.properties.hitsIn(set, "steps"));
    if (!this.isViolated) yield* this.examineEnds(set);
    this.noteChecked(states > this.checked ? states : this.checked);
  }

  private noteChecked(states: bigint): void {
    this.checked = states;
    if (!this.isViolated && states > this.options.limits.maxStates) throw new Stopped("states");
  }

  /** Records hits. If they lie in the last of some layers, it also records their depths and runs. */
  private note(hits: readonly Hit<State>[], layers?: Layers): void {
    for (const { tracked, locate } of hits) {
      const { property } = tracked;
      tracked.decidedAt = 0;
      if (layers === undefined) this.decided.set(property, {});
      else if (property.kind === "sometimes") this.decided.set(property, { depth: layers.all.length - 1 });
      else this.decided.set(property, { run: this.runTo(locate(), layers) });
    }
  }

  /** Returns a shortest run to a state in the last layer, or through a step from it. */
  private runTo(path: readonly number[], layers: Layers, depth = layers.all.length - 1): Int32Array[] {
    const { pairs, levels } = this.sets;
    const run = layers.runTo(path.map(pairs.before), depth);
    const isStep = path.some((label) => pairs.before(label) !== pairs.after(label));
    return isStep ? [...run, levels.idsOf(path.map(pairs.after))] : run;
  }

  private *examineEnds(set: number, layers?: Layers): Work {
    const { sets } = this;
    for (const [property, goal] of this.goals) {
      if (!isEnding(property) || this.decided.has(property)) continue;
      const bad = yield* this.badEndsIn(set, goal);
      const certain = sets.store.minus(
        bad,
        sets.cutOffIn(bad, () => true),
      );
      if (certain === EMPTY) continue;
      this.decided.set(property, layers === undefined ? {} : { run: this.runTo(sets.store.pathIn(certain), layers) });
    }
  }

  private *badEndsIn(set: number, goal: SetEvaluator<State>): Work<number> {
    const terminal = this.sets.terminalIn(set);
    return this.sets.store.minus(terminal, yield* goal.satisfying(terminal));
  }

  /** Discards what is known about the properties, and searches layer by layer until a violation stops the search. */
  private *searchInLayers(): Work {
    this.decided.clear();
    this.evaluator.startAfresh();
    this.isComplete = false;
    const layers = new Layers(this.sets);
    this.isComplete = yield* this.examineLayers(layers, () => {
      this.reached = layers.visited;
      this.noteChecked(this.count(layers.visited));
      return this.isViolated;
    });
  }

  /** Finds shortest runs for violations that did not stop a complete search. */
  private *findRunsTo(violations: readonly Property<State>[]): Work {
    for (const property of violations) this.decided.delete(property);
    for (const tracked of this.evaluator.properties) if (violations.includes(tracked.property)) tracked.decidedAt = -1;
    // Until the runs are found, the properties that lack one must not appear to hold.
    this.isComplete = false;
    yield* this.examineLayers(new Layers(this.sets), () => violations.every((each) => this.decided.has(each)));
    this.isComplete = true;
  }

  /** Evaluates the properties on one layer after another. Returns false if `isEnough` ended the search early. */
  private *examineLayers(layers: Layers, isEnough: () => boolean): Work<boolean> {
    const { properties } = this;
    this.layers = layers;
    try {
      for (;;) {
        this.note(yield* properties.hitsIn(layers.last, "states"), layers);
        if (isEnough()) return false;
        if (layers.all.length > this.options.limits.maxDepth) throw new Stopped("depth");
        const next = this.nextLayer(layers);
        yield* this.examineEnds(layers.last, layers);
        if (!this.isViolated) this.note(yield* properties.hitsIn(layers.last, "steps"), layers);
        if (this.isViolated && isEnough()) return false;
        if (next === EMPTY) return true;
        layers.add(next);
        this.sets.store.collectIfDue(this.roots);
        yield;
      }
    } catch (thrown) {
      if (!(thrown instanceof PropertyThrew)) throw thrown;
      this.sets.store.top = 0;
      throw new ThrownOnRun(thrown.cause, this.runTo(thrown.locate(), layers));
    }
  }

  /** Returns the next layer. If a reducer or observer throws, finds a state in which it does. */
  private nextLayer(layers: Layers): number {
    const { sets } = this;
    let last: unknown;
    const attempt = (compute: () => number): number | undefined => {
      try {
        return compute();
      } catch (thrown) {
        if (thrown instanceof Stopped) throw thrown;
        sets.store.top = 0;
        last = thrown;
        return undefined;
      }
    };
    const next = attempt(() => layers.next());
    if (next !== undefined) return next;
    const throws = (set: number) => attempt(() => sets.image(set)) === undefined;
    const state = sets.bisect(layers.last, throws);
    throw throws(sets.store.setOf(state)) ? new ThrownOnRun(last, this.runTo(state, layers)) : last;
  }

  /** Checks that the reached set is closed, and that the model's functions are pure. */
  private *audit(): Work {
    const { sets, reached } = this;
    const { store, levels } = sets;
    this.sample = sets.sampleOf(reached, AUDITED);
    // The interpreter checks the translation to levels, and the image checks the saturation.
    const states = [...this.space.system.initial, ...this.sample.flatMap((ids) => sets.successorsOf(ids))];
    const isInside = (set: number) => store.minus(set, reached) === EMPTY;
    if (!states.every((values) => isInside(store.setOf(levels.pathOf(values)))) || !isInside(sets.image(reached)))
      throw new Error("the states in the decision diagram are not closed under the steps of the model");
    yield;
    this.space.audit.end(() => {
      this.poll(false);
      return false;
    });
    this.evaluator.auditOn(this.sample);
  }

  /** Runs work on the reached set. If a property throws, attaches a run to that state. */
  private *withRuns(work: Work): Work {
    try {
      yield* work;
    } catch (thrown) {
      if (!(thrown instanceof PropertyThrew)) throw thrown;
      this.sets.store.top = 0;
      throw new ThrownOnRun(thrown.cause, yield* this.runInto(this.sets.store.setOf(thrown.locate())));
    }
  }

  /** Returns a shortest run to any state of a set of reachable states. */
  private *runInto(set: number): Work<Int32Array[]> {
    const { store } = this.sets;
    this.kept.target = set;
    this.layers ??= new Layers(this.sets);
    const { layers } = this;
    for (let depth = 0; depth < layers.all.length || (yield* this.addLayer(layers)); depth++) {
      const arrived = store.intersection(layers.all[depth]!, this.kept.target);
      if (arrived !== EMPTY) return this.runTo(store.pathIn(arrived), layers, depth);
    }
    throw new Error("no run leads to a state of the decision diagram");
  }

  /** Decides a property that no terminal state violates for certain. */
  private *decideEnding(property: Ending<State>, goal: SetEvaluator<State>): Work {
    const { sets, space } = this;
    const isUnlisted = (bound: string) => !property.upTo.includes(bound);
    const open = sets.cutOffIn(yield* this.badEndsIn(this.reached, goal), isUnlisted);
    if (open === EMPTY) {
      this.held.add(property);
      return;
    }
    const ends = Number(sets.store.measure(open).paths);
    const run = yield* this.runInto(open);
    const bounds = cutOffsIn(space.system, space.valuesOf(run.at(-1)!)).map(({ bound }) => bound);
    this.openEnds.set(property, { ends, bounds: [...new Set(bounds)].filter(isUnlisted), steps: run.length - 1 });
  }

  /** Searches backwards from the states that satisfy the goal or are exempt. Any state that remains is a violation. */
  private *decidePossible(property: Possible<State>, goal: SetEvaluator<State>): Work {
    const { sets, kept } = this;
    const { store, pairs } = sets;
    const satisfied = yield* goal.satisfying(this.reached);
    if (satisfied === EMPTY) this.vacuous.push(property.name);
    const others = store.minus(this.reached, satisfied);
    kept.lost = store.minus(others, yield* this.evaluatorOf(property.name, property.unless).satisfying(others));
    kept.frontier = store.minus(this.reached, kept.lost);
    kept.steps = sets.image(kept.lost, pairs.labelling);
    goal.evaluator.auditOn(this.sample);
    while (kept.frontier !== EMPTY && kept.lost !== EMPTY) {
      kept.frontier = store.intersection(pairs.sourcesOf(store, kept.steps, kept.frontier), kept.lost);
      kept.lost = store.minus(kept.lost, kept.frontier);
      store.collectIfDue(this.roots);
      yield;
    }
    kept.steps = EMPTY;
    if (kept.lost === EMPTY) this.held.add(property);
    else this.decided.set(property, { run: yield* this.runInto(kept.lost) });
  }
}
