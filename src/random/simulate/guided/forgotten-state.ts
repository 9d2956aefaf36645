/**
 * Notices when a node forgets something. Once a node has handled a message, a second copy normally leaves it as it is,
 * forever. A *forgetting step* is a step after which such a copy would change the same field again. The model's own
 * reducers decide this, so a log that a newer leader cuts is no forgetting step, whereas one that loses an acknowledged
 * entry is.
 *
 * Guided runs (campaign.ts) continue from such steps, since they often lead to a violation. To detect one, the node's
 * last few events are tried again as handler probes (walk/probes.ts), which do not affect the run. Probes are costly,
 * so only a sample of the steps in which something shrinks is examined. Forgetting steps are counted by kind, and a
 * *due kind* is one from which the campaign should continue again.
 */

import { combineHash, hashText } from "../../../base/hash.ts";
import type { InternedEvent } from "../../walk/interned-event.ts";
import { type InternedValue, LEAF } from "../../walk/interned-value.ts";
import { NOTHING, type WalkCells } from "../../walk/step.ts";
import { type CellMigration, copyPosition, type Schedule, toSchedule, type WalkPosition } from "../../walk/walk.ts";
import type { ComparisonCache } from "./comparisons.ts";
import type { FieldWrite, HandledEvent } from "./handled-events.ts";
import { findChangedLocal } from "./participants.ts";
import type { GuidedRun } from "./run.ts";

/** This many of a node's last messages and timers are tried again. */
const RETRIED_EVENTS = 6;
/**
 * The most kinds of forgetting steps in a campaign. A few are usual, unless a model makes up the names of its fields.
 */
const CAPACITY = 256;
/** Among the steps with the same losses, at most `first` plus `perRun` for each run so far are examined. */
const SAMPLE = { first: 64, perRun: 1 / 4 };
/** A kind of forgetting step is rare if it has happened at most once in this many runs. */
const RARE_ONE_IN = 400;

/**
 * A run that ends with a forgetting step. The key stands for the types of that step and of the forgotten one, and the
 * field.
 */
export interface ForgottenState {
  readonly key: number;
  readonly schedule: Schedule;
}

/** A step in which something has shrunk in the component `local`, with the state after it. */
interface ShrinkingStep extends WalkPosition {
  readonly cellsBefore: WalkCells;
  readonly last: Pick<InternedEvent, "actor" | "typeHash">;
  readonly local: number;
  readonly handled: HandledEvent | undefined;
}

/** The record of one kind of forgetting step. */
interface ForgettingTally {
  /** How often it has been detected. */
  hits: number;
  /**
   * The number of hits at which it is next due. A rare kind is due at each hit, and any other when they have doubled.
   */
  dueAt: number;
  /** The run to continue from. It is set while the kind is due, and `pick` clears it. */
  due?: ForgottenState | undefined;
}

/** A step passes through `recordStep` (sampled), `examine` (probed and counted) and `pick` (handed out when due). */
export class ForgottenStates {
  private readonly run: GuidedRun;
  private readonly comparisons: ComparisonCache;
  private readonly tallies = new Map<number, ForgettingTally>();
  /** The numbers of examined steps, by a hash of their losses. */
  private readonly examinedCounts = new Uint32Array(1024);
  /** The steps that wait for their probes, which are cheaper in a batch. */
  private shrinkingSteps: ShrinkingStep[] = [];

  constructor(run: GuidedRun, comparisons: ComparisonCache) {
    this.run = run;
    this.comparisons = comparisons;
  }

  get hasRareOneDue(): boolean {
    return [...this.tallies.values()].some((tally) => tally.due !== undefined && this.isRare(tally));
  }

  /** Probes the last step at once. Returns a key for each thing that it has made its node forget. */
  probeLastStep(): readonly number[] {
    return this.hashLastStepLosses() === 0 ? NOTHING : (this.probeSteps([this.captureLastStep()])[0] ?? NOTHING);
  }

  /** Keeps a sample of the steps for `examine`. */
  recordStep(): void {
    const { examinedCounts } = this;
    const losses = this.hashLastStepLosses();
    if (losses === 0) return;
    const slot = (losses >>> 0) % examinedCounts.length;
    if (examinedCounts[slot]! >= SAMPLE.first + SAMPLE.perRun * this.run.number) return;
    examinedCounts[slot]!++;
    this.shrinkingSteps.push(this.captureLastStep());
  }

  /** Converts the waiting steps after the walk has discarded its caches. Examining them early would change the runs. */
  migrateStates(migrate: CellMigration): void {
    this.shrinkingSteps = this.shrinkingSteps.map((each) => ({
      ...each,
      cells: each.cells.map(migrate),
      cellsBefore: each.cellsBefore.map(migrate),
    }));
  }

  /** Probes the steps that `recordStep` has kept, and counts the forgetting steps among them. */
  examine(): void {
    if (this.shrinkingSteps.length === 0) return;
    const steps = this.shrinkingSteps.splice(0);
    for (const [at, keys] of this.probeSteps(steps).entries()) this.count(keys, steps[at]!);
  }

  /** Removes and returns the rarest forgetting step that is due. Others of the same run are removed with it. */
  pick(): ForgottenState | undefined {
    const waiting = [...this.tallies.values()].filter(({ due }) => due !== undefined);
    const rarest = waiting.sort((a, b) => a.dueAt - b.dueAt || a.hits - b.hits)[0]?.due;
    for (const tally of waiting) {
      if (tally.due?.schedule !== rarest?.schedule) continue;
      tally.due = undefined;
      tally.dueAt = this.isRare(tally) ? 0 : 2 * tally.hits;
    }
    return rarest;
  }

  private captureLastStep(): ShrinkingStep {
    const { walk, participants, handled } = this.run;
    return {
      ...copyPosition(walk),
      cellsBefore: walk.cellsBefore,
      last: walk.last!,
      local: findChangedLocal(walk, participants)!,
      handled,
    };
  }

  private probeSteps(steps: readonly ShrinkingStep[]): number[][] {
    return this.run.walk.probes.probeEach(steps, (step) => this.probeStep(step));
  }

  /** Returns a key for each write of an earlier event that the step has made the node forget. */
  private probeStep(step: ShrinkingStep): number[] {
    const { walk } = this.run;
    const { last, depth, handled } = step;
    const keys: number[] = [];
    let remaining = RETRIED_EVENTS;
    for (let earlier = handled; earlier !== undefined && remaining > 0; earlier = earlier.parent) {
      // Skips the events of other nodes, and the step itself.
      if (earlier.node !== last.actor || earlier.depth === depth) continue;
      remaining--;
      for (const { field } of this.listForgottenWrites(earlier, step))
        keys.push(combineHash(combineHash(walk.toMove(earlier.event).typeHash, last.typeHash), hashText(field)));
    }
    return keys;
  }

  /** Counts a step under each of its keys, and keeps its run for the kinds that become due. */
  private count(keys: readonly number[], step: ShrinkingStep): void {
    const { tallies } = this;
    let schedule: Schedule | undefined;
    for (const key of keys) {
      if (!tallies.has(key) && tallies.size < CAPACITY) tallies.set(key, { hits: 0, dueAt: 1 });
      const tally = tallies.get(key);
      if (tally === undefined) continue;
      tally.hits++;
      if (tally.hits < tally.dueAt || tally.due !== undefined) continue;
      schedule ??= toSchedule(step);
      tally.due = { key, schedule };
    }
  }

  private isRare({ hits }: ForgettingTally): boolean {
    return hits * RARE_ONE_IN <= this.run.number;
  }

  /**
   * Returns a hash of the type of the last step and of what has shrunk in it, or 0 if it cannot be a forgetting step.
   */
  private hashLastStepLosses(): number {
    const { walk, participants, handled } = this.run;
    const { cells, cellsBefore, last } = walk;
    const local = handled && findChangedLocal(walk, participants);
    if (local === undefined) return 0;
    return this.comparisons.hashChange(
      cells[local] as InternedValue,
      cellsBefore[local] as InternedValue,
      last!.typeHash,
      "only losses",
    );
  }

  /** Returns the writes of an earlier step that the node would make again because of a later one. */
  private listForgottenWrites(
    { event, writes }: HandledEvent,
    { cells, cellsBefore, local }: ShrinkingStep,
  ): readonly FieldWrite[] {
    const { probes } = this.run.walk;
    const move = this.run.walk.toMove(event).plain;
    const now = cells[local] as InternedValue;
    // The node's state if it handled the event again now. Values are interned, so `===` compares their contents.
    const afterRetry = probes.predictCell(move, cells, local) as InternedValue;
    if (afterRetry === now) return NOTHING;
    const redone = writes.filter(({ field }) => afterRetry.field(field) !== now.field(field));
    if (redone.length === 0) return NOTHING;
    if (event.kind === "deliver") {
      // The step is to blame only if a second copy of the message would still have been ignored just before it.
      const wasIgnoredBefore = probes.predictCell(move, cellsBefore, local) === cellsBefore[local];
      return wasIgnoredBefore ? redone : NOTHING;
    }
    // A timer changes its node every time, so it counts only if it repeats its numbers exactly, as with the same term.
    const isExact = redone.every(({ field, hash }) => afterRetry.field(field)?.hash === hash);
    return isExact ? redone.filter(({ field }) => isNumber(afterRetry.field(field)!)) : NOTHING;
  }
}

const isNumber = (interned: InternedValue) => interned.kind === LEAF && typeof interned.value === "number";
