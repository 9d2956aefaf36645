/**
 * Asks what a node would do with an event that need not be pending. No run may ever take such a step, so it is computed
 * by a separate copy of the system, and leaves no mark on coverage, reached bounds, warnings or audits.
 */
import { memoised } from "../../base/memo.ts";
import { groupsOf } from "./groups.ts";
import type { Move } from "./moves.ts";
import { type Cell, type Cells, type Change, NOTHING, outcomesOf, type Step } from "./step.ts";
import { type GroupSteps, Tables } from "./tables.ts";

export class Trials {
  readonly tables: Tables;
  private readonly groups: readonly GroupSteps[];
  private readonly groupsOfTimers = new Map<Move, number>();

  /** The trials accept the cells and moves of the given tables. */
  constructor(real: Tables) {
    this.tables = new Tables(real.system.fresh("uncached"), new Set(), undefined, real);
    this.groups = groupsOf(this.tables);
  }

  /** Returns whether a node would react to a message. Throwing counts as a reaction. */
  wouldReact(move: Move, cells: Cells): boolean {
    // A step that was not computed in place has changes even for what it leaves as it is.
    const isIdle = (change: Change) => change.applyTo(cells[change.component]!) === cells[change.component];
    try {
      const step = this.stepOf(move, cells);
      // The first change only removes the message.
      return step !== null && outcomesOf(step).some(({ changes }) => !changes.slice(1).every(isIdle));
    } catch {
      return true;
    }
  }

  /** Returns the value that a component would have after a message or a timer. A step that throws changes nothing. */
  cellAfter(move: Move, cells: Cells, component: number): Cell {
    const before = cells[component]!;
    try {
      const changes: readonly Change[] = this.stepOf(move, cells)?.changes ?? NOTHING;
      return changes.find((change) => change.component === component)?.applyTo(before) ?? before;
    } catch {
      return before;
    }
  }

  private stepOf(move: Move, cells: Cells): Step | null {
    return this.groups[this.groupOf(move)]?.stepOf(cells, [move], 0) ?? null;
  }

  /** Returns -1 if the system does not say which group has the event. */
  private groupOf(move: Move): number {
    const { wiring, moves } = this.tables;
    if (wiring === undefined) return -1;
    if (move.event.kind === "deliver") return wiring.inboxes[move.actor]?.deliveries ?? -1;
    return memoised(this.groupsOfTimers, move, () =>
      wiring.ofNodes.findIndex((group) => group?.events?.some(({ event }) => moves.of(event) === move)),
    );
  }
}
