/**
 * The walks that a thread's random runs take place on. It switches between the cached and the plain walk, and replaces
 * a walk whose caches have reached their limit. What the runs have found out carries over to the next walk.
 */
import { warningsOn } from "../check/findings.ts";
import type { Checkable } from "../define/model.ts";
import { isEvaluable } from "../define/property.ts";
import { Agenda } from "./agenda.ts";
import { CachePolicy } from "./cache-policy.ts";
import { isRunProperty, RunProgress } from "./liveness.ts";
import { CachedWalk } from "./walk/cached-walk.ts";
import { PlainWalk } from "./walk/plain-walk.ts";
import type { Walk, WalkEvaluator } from "./walk/walk.ts";

export type Subject<State> = Pick<Checkable<State>, "system" | "properties">;

/** Overrides for tests. They must not affect the runs. */
export interface CacheOptions {
  readonly walk?: "cached" | "plain" | undefined;
  readonly maxBytes?: number | undefined;
}

/** The limits on a walk's caches in bytes, if caching pays and otherwise. They are enforced between runs. */
const MAX_BYTES = 160e6;
const MAX_UNCACHED_BYTES = 20e6;

/** A walk, with everything that refers to it. */
export interface Observed<State> {
  readonly walk: Walk<State>;
  readonly agenda: Agenda<State>;
  readonly evaluator: WalkEvaluator<State>;
  readonly progress: RunProgress<State>;
}

function observed<State, W extends Walk<State>>(walk: W, { properties }: Subject<State>) {
  return {
    walk,
    agenda: new Agenda(walk),
    // A single run cannot decide `possible`, which depends on all continuations.
    evaluator: walk.evaluatorOf(properties.filter(isEvaluable)) as ReturnType<W["evaluatorOf"]>,
    progress: new RunProgress(walk, properties.filter(isRunProperty)),
  };
}

export class Walks<State> {
  /** The walk of the current run. */
  current: Observed<State>;
  readonly policy = new CachePolicy();
  private readonly model: Subject<State>;
  private readonly options: CacheOptions;
  private cached: ReturnType<typeof observed<State, CachedWalk<State>>>;
  private plain: Observed<State> | undefined;
  /** The warnings of the walks that have been replaced. */
  private earlierWarnings: readonly string[] = [];

  constructor(model: Subject<State>, options: CacheOptions = {}) {
    this.model = model;
    this.options = options;
    this.cached = this.newCached();
    this.current = this.cached;
  }

  /** Chooses the walk for the next run. */
  next(): Observed<State> {
    const { policy, options, current } = this;
    policy.noteRun(current.walk.depth, current === this.cached);
    const isCached = options.walk === undefined ? policy.isCached : options.walk === "cached";
    const next = isCached ? this.cachedWithRoom() : this.plainWithRoom();
    if (next === current) return next;
    next.evaluator.continueFrom(current.evaluator.properties);
    next.progress.continueFrom(current.progress);
    for (const action of current.walk.exercised) next.walk.exercised.add(action);
    this.current = next;
    return next;
  }

  /** Recomputes a sample of the cached verdicts. Throws SYN013 if one of them changes. */
  audit(): void {
    this.cached.walk.space.audit.end();
  }

  /** Returns warnings about likely mistakes in the model that the runs have revealed. */
  warnings(): readonly string[] {
    const { walk, evaluator } = this.cached;
    const ofCached = warningsOn(walk.space, evaluator.inner, false);
    const ofPlain = this.plain?.walk.system.warnings?.(walk.space.valuesHad, false) ?? [];
    return [...new Set([...this.earlierWarnings, ...ofCached, ...ofPlain])];
  }

  private cachedWithRoom(): Observed<State> {
    if (
      this.cached.walk.bytes <= (this.options.maxBytes ?? (this.policy.isWorthwhile ? MAX_BYTES : MAX_UNCACHED_BYTES))
    )
      return this.cached;
    this.audit();
    this.earlierWarnings = this.warnings();
    this.cached = this.newCached();
    return this.cached;
  }

  private newCached() {
    return observed(new CachedWalk(this.model.system.fresh()), this.model);
  }

  private plainWithRoom(): Observed<State> {
    if (this.plain !== undefined) {
      if (this.plain.walk.bytes <= (this.options.maxBytes ?? MAX_UNCACHED_BYTES)) return this.plain;
      this.earlierWarnings = this.warnings();
    }
    this.plain = observed(new PlainWalk(this.model.system.fresh("uncached")), this.model);
    return this.plain;
  }
}
