/**
 * Asks what a node would do with an event that need not be pending. No run may ever take such a step, so it is computed
 * by a separate copy of the system, and leaves no mark on coverage, reached bounds, warnings or audits.
 */

import type { Event } from "../../define/event.ts";
import { onTrial } from "../../values/purity/trial.ts";
import { groupsOf } from "./groups.ts";
import type { Move } from "./moves.ts";
import { type Cell, type Cells, type Change, NOTHING, outcomesOf, type Step } from "./step.ts";
import { type GroupSteps, Tables } from "./tables.ts";

export class Trials {
  readonly tables: Tables;
  private readonly groups: readonly GroupSteps[];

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
      const step = onTrial(() => this.stepOf(move, cells));
      // The first change only removes the message.
      return step !== null && outcomesOf(step).some(({ changes }) => !changes.slice(1).every(isIdle));
    } catch {
      return true;
    }
  }

  /** Returns the value that a component would have after a message or a timer. An exception changes nothing. */
  cellAfter(move: Move, cells: Cells, component: number): Cell {
    const before = cells[component]!;
    try {
      const changes: readonly Change[] = onTrial(() => this.stepOf(move, cells))?.changes ?? NOTHING;
      return changes.find((change) => change.component === component)?.applyTo(before) ?? before;
    } catch {
      return before;
    }
  }

  private stepOf(move: Move, cells: Cells): Step | null {
    const { inboxes = [], ofNodes = [] } = this.tables.wiring ?? {};
    const { event } = move;
    if (event.kind !== "timeout")
      return this.groups[inboxes[move.actor]?.deliveries ?? -1]?.stepOf(cells, [move], 0) ?? null;
    // The event of a timer depends on the state of its clock, so a timer is tried only while it is pending.
    const isSameTimer = ({ event: other }: { readonly event: Event }) =>
      other.kind === "timeout" && other.node === event.node && other.timer === event.timer;
    const group = this.groups[ofNodes.findIndex((each) => each?.events?.some(isSameTimer))];
    const pending = group?.movesIn(cells).find(isSameTimer);
    return (pending && group?.stepOf(cells, [pending], 0)) ?? null;
  }
}
