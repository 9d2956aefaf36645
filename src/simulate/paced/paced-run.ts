/** Takes the steps of a paced run on the checked walk. */

import type { Random } from "../../walk/random.ts";
import { drawnFrom } from "../../walk/step.ts";
import type { CheckedWalk, RunEnd } from "../checking/checked-walk.ts";
import type { Heuristics } from "../heuristics.ts";
import type { Choose } from "./choose.ts";
import { withLastingFaults } from "./lasting-faults.ts";
import { withPacing } from "./pacing.ts";
import { PendingEvents } from "./pending-events.ts";
import { withSavedCrashes } from "./saved-crashes.ts";

export class PacedRuns<State> {
  private readonly checked: CheckedWalk<State>;
  private readonly heuristics: Heuristics;
  private readonly pending: PendingEvents<State>;

  constructor(checked: CheckedWalk<State>, heuristics: Heuristics) {
    this.checked = checked;
    this.heuristics = heuristics;
    this.pending = new PendingEvents(checked.walk);
  }

  /** Continues from the walk's state until the run ends, or has `depth` steps in all. */
  continue(kind: "paced" | "uniform", random: Random, depth: number): RunEnd {
    const { checked, pending } = this;
    const { walk } = checked;
    const choose = this.chooserOf(kind, random);
    const chooseNext = () => choose({ events: pending.events, last: walk.last, depth: walk.depth });
    pending.clear();
    while (checked.end === undefined) {
      if (walk.depth > 0 && !walk.hasChanged && !walk.canChange()) return "finished";
      if (walk.depth >= depth) return walk.isTerminal() ? "finished" : "cut";
      const position = pending.draw(chooseNext);
      if (position < 0) return "finished";
      const [group, index] = [pending.groups[position]!, pending.indices[position]!];
      checked.take(group, index, drawnFrom(walk.stepAt(group, index)!, random));
    }
    return checked.end;
  }

  private chooserOf(kind: "paced" | "uniform", random: Random): Choose {
    const { checked, heuristics } = this;
    const uniform: Choose = ({ events }) => random.below(events.length);
    const plain = kind === "paced" ? withPacing(uniform, random) : uniform;
    const lasting = heuristics.lastingFaults ? withLastingFaults(plain, checked, random) : plain;
    return heuristics.savedCrashes ? withSavedCrashes(lasting, checked.walk, random) : lasting;
  }
}
