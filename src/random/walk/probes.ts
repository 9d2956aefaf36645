/**
 * A *handler probe* asks what a node would do with an event that need not be pending, such as a second copy of an old
 * message. Guided runs use the answers to choose their steps.
 *
 * No run may ever take such a step, so a separate copy of the system computes it, and it leaves no mark on coverage,
 * reached bounds, warnings or audits. For the same reason a handler might loop forever on it, so handlers run under a
 * timeout. Starting a timeout is costly, so `probeEach` first tries to answer from memoised steps alone.
 */

import { forgetRunningLayers } from "../../modelling/actors/extension.ts";
import type { Event } from "../../modelling/define/event.ts";
import { isProbing, runProbes } from "../../modelling/values/purity/probe.ts";
import { ChoosingStep } from "./choosing-step.ts";
import { createGroupSteps } from "./groups.ts";
import type { InternedEvent } from "./interned-event.ts";
import { type CellChange, NOTHING, type WalkCell, type WalkCells, type WalkStep } from "./step.ts";
import { type GroupSteps, WalkTables } from "./tables.ts";

/** Thrown to interrupt a question whose answer is not memoised, so that it can be asked again under a timeout. */
const NEEDS_TIMEOUT = new Error("a probe must be made within `ask`");

/**
 * The node definitions of the systems that get no more probes, because a handler did not return. All copies of a system
 * share their definitions.
 */
const stoppedDefinitions = new WeakSet<object>();

export class WalkProbes {
  tables: WalkTables;
  /** Whether a question has gone unanswered, because a handler did not return. The runs may then depend on timing. */
  hasGivenUp = false;
  private groups: readonly GroupSteps[];
  private readonly definitions: readonly object[];

  /** `real` are the tables of the walk (tables.ts). The probes share their interned values and events. */
  constructor(real: WalkTables) {
    this.tables = createProbeTables(real);
    this.groups = createGroupSteps(this.tables);
    this.definitions = real.system.components.flatMap(({ definition }) => definition ?? []);
  }

  /**
   * Asks a question about each item, under one timeout for all. The question may call `wouldReact` and `predictCell`,
   * and must have no side effects. If a handler does not return, the answers end there, and later calls have none.
   */
  probeEach<Item, Answer>(items: readonly Item[], question: (item: Item) => Answer): Answer[] {
    const answers: Answer[] = [];
    this.hasGivenUp ||= this.isStopped;
    if (this.hasGivenUp) return answers;
    const answerTheRest = () => {
      while (answers.length < items.length) answers.push(question(items[answers.length]!));
    };
    // Try without a timeout first. The first question that needs a handler to run throws `NEEDS_TIMEOUT`.
    try {
      answerTheRest();
    } catch (thrown) {
      if (thrown !== NEEDS_TIMEOUT) throw thrown;
      this.runWithTimeout(answerTheRest, answers);
    }
    return answers;
  }

  /** Returns whether a node would react to a message. Throwing and choosing count as reactions. */
  wouldReact(move: InternedEvent, cells: WalkCells): boolean {
    // A step that the system computed has changes even for components that it leaves as they are.
    const changesNothing = (change: CellChange) => change.applyTo(cells[change.component]!) === cells[change.component];
    return tryOrDefault(true, () => {
      const step = this.computeStep(move, cells);
      if (step === null) return false;
      if (step instanceof ChoosingStep) return true;
      // The first change only removes the message.
      return !step.changes.slice(1).every(changesNothing);
    });
  }

  /** Returns the value that a component would have after a message or a timer. An exception changes nothing. */
  predictCell(move: InternedEvent, cells: WalkCells, component: number): WalkCell {
    const before = cells[component]!;
    return tryOrDefault(before, () => {
      const changes: readonly CellChange[] = this.computeStep(move, cells)?.changes ?? NOTHING;
      return changes.find((change) => change.component === component)?.applyTo(before) ?? before;
    });
  }

  /** Whether probes have been stopped for this system, perhaps by another walk on it. */
  private get isStopped(): boolean {
    return this.definitions.every((definition) => stoppedDefinitions.has(definition));
  }

  /**
   * Answers the remaining questions under a timeout. One timeout may be a pause of the machine, so only a second one on
   * the same question stops the probes.
   */
  private runWithTimeout(answerTheRest: () => void, answers: readonly unknown[]): void {
    // The index of the question that timed out last.
    let stuckAt = -1;
    while (!this.isStopped) {
      if (runProbes(answerTheRest) === "finished") return;
      // The timeout may have stopped the handler anywhere, and skips `finally` blocks. So clear the global record of
      // the running reducers, and replace the tables, which may be half updated.
      forgetRunningLayers();
      this.tables = Object.assign(createProbeTables(this.tables), { reactions: this.tables.reactions });
      this.groups = createGroupSteps(this.tables);
      if (answers.length === stuckAt) for (const definition of this.definitions) stoppedDefinitions.add(definition);
      stuckAt = answers.length;
    }
    this.hasGivenUp = true;
  }

  private computeStep(move: InternedEvent, cells: WalkCells): WalkStep | null {
    const { inboxes = [], ofNodes = [] } = this.tables.wiring ?? {};
    const { event } = move;
    if (event.kind !== "timeout") {
      const deliveries = inboxes[move.actor]?.deliveries;
      return deliveries === undefined ? null : computeProbeStep(this.groups[deliveries], move, cells);
    }
    // The event of a timer depends on the state of its clock, so a timer is tried only while it is pending.
    const isSameTimer = ({ event: other }: { readonly event: Event }) =>
      other.kind === "timeout" && other.node === event.node && other.timer === event.timer;
    const group = this.groups[ofNodes.findIndex((each) => each?.events?.some(isSameTimer))];
    return computeProbeStep(group, group?.listMoves(cells).find(isSameTimer), cells);
  }
}

/** Returns tables with their own copy of the system, their own set of enabled actions, and no audit. */
const createProbeTables = (tables: WalkTables) =>
  new WalkTables(tables.system.fresh("uncached"), new Set(), undefined, tables);

/** Returns the step of an event. Outside a timeout, throws `NEEDS_TIMEOUT` unless the step is memoised. */
function computeProbeStep(
  group: GroupSteps | undefined,
  move: InternedEvent | undefined,
  cells: WalkCells,
): WalkStep | null {
  if (group === undefined || move === undefined) return null;
  // `isProbing` is true only within `runProbes`, which sets the timeout.
  const step = isProbing() ? group.getStep(cells, [move], 0) : group.findCachedStep?.(cells, move);
  if (step === undefined) throw NEEDS_TIMEOUT;
  return step;
}

function tryOrDefault<Result>(fallback: Result, compute: () => Result): Result {
  try {
    return compute();
  } catch (thrown) {
    if (thrown === NEEDS_TIMEOUT) throw thrown;
    return fallback;
  }
}
