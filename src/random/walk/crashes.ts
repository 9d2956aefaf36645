/**
 * Computes, for random runs, the crashes of a node whose disk can lose unsynced writes. A crash happens either between
 * two steps, or within a step that waits in `sync()`. That step's event is the crash's *cause*. An outcome *tears* the
 * step if it leaves the step partly done.
 *
 * One crash event has dozens of outcomes, and most of them repeat the crash between two steps. A run therefore first
 * draws the step to interrupt, favouring steps that sync often, and computes only the outcomes within that step. Among
 * those it favours the ones that tear the step.
 */

import { countOccurrences } from "../../base/counts.ts";
import type { Event } from "../../modelling/define/event.ts";
import { areSameEffects } from "../../modelling/define/same-effects.ts";
import { createEventFilter, type EventFilter } from "../../modelling/define/system.ts";
import { createAuditMismatchError } from "../../modelling/values/purity/diagnosis.ts";
import type { InternedEvent } from "./interned-event.ts";
import { LayerReads } from "./layer-reads.ts";
import type { Random } from "./random.ts";
import { ReadTree, type ReadTreeSource } from "./read-tree.ts";
import {
  NOTHING,
  ReceiveChange,
  SpendChange,
  type WalkCell,
  type WalkCells,
  type WalkStep,
  WriteChange,
} from "./step.ts";
import { createMoveFilter, type GroupSteps, type WalkTables } from "./tables.ts";

/** The weights of an outcome that tears a step, and of one with further crashes during the recovery. */
const TORN_WEIGHT = 4;
const REPEATED_WEIGHT = 1 / 16;
/** The weight of a crash between two steps, if it can lose writes. Otherwise it is 1. */
const UNSYNCED_WEIGHT = 9;
/**
 * One crash in this many may interrupt any pending event, even one that has no step. Such an event may still have
 * waited in `sync()`.
 */
const BLIND_CRASH_ONE_IN = 16;

/** The outcomes of a crash within one step, or between two. */
interface WeightedCrashOutcomes {
  readonly outcomes: readonly WalkStep[];
  readonly weights: readonly number[];
}

export class CrashSteps implements GroupSteps, ReadTreeSource<number> {
  private readonly tables: WalkTables;
  private readonly group: number;
  private readonly moves: readonly InternedEvent[];
  private readonly layers: LayerReads;
  /** The indices of the state components that a crash reads. `timeouts` is undefined without a timeout budget. */
  private readonly local: number;
  private readonly inbox: number;
  private readonly disk: number;
  private readonly crashes: number;
  private readonly timeouts: number | undefined;
  /** Returns the node's groups of deliveries, actions and timers. */
  private readonly listInterruptibleGroups: () => readonly GroupSteps[];
  /** The memoised outcomes, by the step that is interrupted. They do not depend on the other messages in flight. */
  private readonly outcomesByCause = new Map<InternedEvent | undefined, ReadTree<number, WeightedCrashOutcomes>>();
  /** The state in which `valueAt` reads. `getWeightedOutcomes` sets it before it uses the cache. */
  private cells: WalkCells = NOTHING;

  constructor(tables: WalkTables, group: number, interruptible: () => readonly GroupSteps[]) {
    const layers = new LayerReads(tables, group);
    const [local, inbox, disk, crashes, timeouts] = layers.baseComponents;
    this.tables = tables;
    this.group = group;
    this.moves = tables.wiring!.ofNodes[group]!.events!.map(({ event }) => tables.moves.intern(event));
    this.layers = layers;
    this.local = local!;
    this.inbox = inbox!;
    this.disk = disk!;
    this.crashes = crashes!;
    this.timeouts = timeouts;
    this.listInterruptibleGroups = interruptible;
  }

  valueAt(component: number): unknown {
    return this.layers.getCacheKey(this.cells, component);
  }

  listMoves(cells: WalkCells): readonly InternedEvent[] {
    return cells[this.crashes]!.value === 0 || this.layers.isPaused(cells) ? NOTHING : this.moves;
  }

  getStep(cells: WalkCells): WalkStep | null {
    const listOutcomes = () => {
      const causes = this.listInterruptibleGroups().flatMap((group) => group.listMoves(cells));
      return [undefined, ...causes].flatMap((cause) => this.getWeightedOutcomes(cells, cause).outcomes);
    };
    // Any one outcome can stand for the step. The cheapest is a crash between two steps, whose cause is undefined.
    const first = this.getWeightedOutcomes(cells, undefined).outcomes[0] ?? listOutcomes()[0];
    if (first === undefined) return null;
    return {
      ...first,
      get outcomes() {
        return listOutcomes();
      },
      draw: (random) => this.drawOutcome(cells, random) ?? first,
    };
  }

  /** Draws a cause (undefined for a crash between two steps), and then one of its outcomes. */
  private drawOutcome(cells: WalkCells, random: Random): WalkStep | undefined {
    const mayInterruptAny = random.oneIn(BLIND_CRASH_ONE_IN);
    const causes: (InternedEvent | undefined)[] = [undefined];
    const hasUnsyncedWrites = (cells[this.disk]!.value as readonly unknown[]).length > 0;
    const weights = [hasUnsyncedWrites ? UNSYNCED_WEIGHT : 1];
    for (const group of this.listInterruptibleGroups()) {
      const moves = group.listMoves(cells);
      for (const [index, move] of moves.entries()) {
        const syncs = mayInterruptAny ? 1 : (group.getStep(cells, moves, index)?.syncs ?? 0);
        causes.push(move);
        weights.push(syncs * syncs);
      }
    }
    const weighted = this.getWeightedOutcomes(cells, causes[random.pickWeightedIndex(weights)]);
    return weighted.outcomes.length === 0 ? undefined : weighted.outcomes[random.pickWeightedIndex(weighted.weights)];
  }

  /** Returns the memoised outcomes of a crash within the step of `cause`, or between two steps if that is undefined. */
  private getWeightedOutcomes(cells: WalkCells, cause: InternedEvent | undefined): WeightedCrashOutcomes {
    const tree = this.outcomesByCause.getOrInsertComputed(cause, () => new ReadTree<number, WeightedCrashOutcomes>());
    this.cells = cells;
    const known = tree.find(this);
    if (known !== undefined) return known;
    const between = cause === undefined ? NOTHING : this.getWeightedOutcomes(cells, undefined).outcomes;
    const weighted = weighOutcomes(this.computeOutcomes(cells, cause), between);
    const keys = [this.local, this.disk, this.crashes, ...this.layers.keys];
    if (this.layers.hasConnections) keys.push(this.inbox);
    tree.add(
      keys.flatMap((component) => [component, this.valueAt(component)]),
      weighted,
      this.tables,
    );
    return weighted;
  }

  private computeOutcomes(cells: WalkCells, cause: InternedEvent | undefined): WalkStep[] {
    const { tables, group, timeouts } = this;
    const { audit, system } = tables;
    const { name, reads } = system.groups[group]!;
    const values = reads.map((component) => cells[component]!.value);
    const filter = this.createInterruptFilter(cause);
    const effects = tables.expand(group, values, filter);
    if (
      audit?.shouldSample(`crash in ${cause?.eventType}`) &&
      !areSameEffects(audit.expand(group, values, filter), effects)
    )
      throw createAuditMismatchError({ what: name });
    // The interrupted step uses up its message, or one timeout of the budget. These changes are relative, so that the
    // outcomes can be reused with other inboxes and budgets.
    const kind = cause?.event.kind;
    const spends =
      kind === "timeout" && timeouts !== undefined ? [new SpendChange(timeouts, tables.interner)] : NOTHING;
    const consumption = kind === "deliver" ? [new ReceiveChange(this.inbox, cause!)] : spends;
    return tables.toOutcomes(effects, (effect) => tables.toStep(effect, cells, consumption, timeouts));
  }

  /** Returns a filter that selects the crashes within the step of `cause`, or else those between two steps. */
  private createInterruptFilter(cause: InternedEvent | undefined): EventFilter {
    const isCause = (event: Event) =>
      // The event of a pending timer may have a `turn`, which it lacks within a crash.
      event.kind === "timeout"
        ? cause!.event.kind === "timeout" && cause!.event.timer === event.timer
        : createMoveFilter(cause!, this.tables.moves)(event);
    return createEventFilter(
      () => true,
      (interrupted) => {
        if (cause === undefined) return interrupted === undefined;
        return interrupted !== undefined && isCause(interrupted);
      },
    );
  }
}

/** Returns the state of the node after a crash, which is the first value that the step writes. */
const getLocalStateAfter = ({ changes }: WalkStep): WalkCell =>
  (changes.find((each) => each instanceof WriteChange) as WriteChange).applyTo();
const getCrashEvent = ({ traced }: WalkStep) => traced!.event as Extract<Event, { kind: "restart" }>;
/** Returns whether the node crashes again during its recovery. */
const isRepeated = (outcome: WalkStep) => getCrashEvent(outcome).within?.kind === "restart";

/**
 * Weighs the outcomes within one step. An outcome tears the step if the node is left neither as before it nor as after
 * it, or if it has lost what it has already announced. `between` are the outcomes of the crash between two steps.
 */
function weighOutcomes(outcomes: readonly WalkStep[], between: readonly WalkStep[]): WeightedCrashOutcomes {
  // A crash event has the number of the `sync()` call in which it strikes, and the fields that have `lost` writes.
  const singleCrashes = outcomes.filter((each) => !isRepeated(each));
  const lastSync = Math.max(0, ...singleCrashes.map((each) => getCrashEvent(each).sync ?? 0));
  // A crash in the last sync that loses nothing leaves the node as after the whole step.
  const afterWholeStep = singleCrashes.filter(
    (each) => (getCrashEvent(each).sync ?? 0) === lastSync && getCrashEvent(each).lost === undefined,
  );
  const untornStates = new Set([...between, ...afterWholeStep].map(getLocalStateAfter));
  // The step has announced something if the outcome sends more messages than a restart alone does.
  const losesAnnouncedWrite = (each: WalkStep) =>
    getCrashEvent(each).lost !== undefined && each.sent.length > (between[0] ?? each).sent.length;
  const tears = (each: WalkStep) => !untornStates.has(getLocalStateAfter(each)) || losesAnnouncedWrite(each);

  // Outcomes that leave the same state share one weight.
  const getOutcomeKey = (each: WalkStep) => `${getLocalStateAfter(each).hash} ${tears(each)} ${isRepeated(each)}`;
  const counts = countOccurrences(outcomes.map(getOutcomeKey));
  const weights = outcomes.map((each) => {
    const sharedWeight = (tears(each) ? TORN_WEIGHT : 1) * (isRepeated(each) ? REPEATED_WEIGHT : 1);
    return sharedWeight / counts.get(getOutcomeKey(each))!;
  });
  return { outcomes, weights };
}
