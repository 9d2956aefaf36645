/**
 * States without successors. They are judged in the order of their discovery, so the first violation is the nearest. If
 * a bound of the model cuts off a step, the run may go on beyond the model, and the verdict on the state stays open.
 */
import type { Ending } from "../define/progress.ts";
import { sometimes } from "../define/property.ts";
import { cutOffsIn } from "../define/system.ts";
import { Judge, type JudgedProperty } from "./judge/judge.ts";
import type { Space } from "./space.ts";

export class Ends<State> {
  readonly properties: readonly Ending<State>[];
  /** The properties that are judged. */
  readonly all: readonly JudgedEnding<State>[];
  private readonly space: Space<State>;

  /** In a stage of a staged search none is judged: a run that ends there may go on in the whole model. */
  constructor(space: Space<State>, properties: readonly Ending<State>[], isPart: boolean) {
    this.space = space;
    this.properties = properties;
    this.all = isPart ? [] : properties.map((property) => new JudgedEnding(space, property));
  }

  /**
   * Records the verdicts on a state without successors, which stay open if a bound cuts off a step there. Returns
   * whether it is the first violation of any property.
   */
  judgeEnd(state: number, rows: Int32Array, base: number): boolean {
    const failing = this.all.filter((each) => each.decidedAt < 0 && !each.isFine(rows, base));
    if (failing.length === 0) return false;
    const { space } = this;
    const ids = space.layout.unpack(rows, base);
    const values = space.domains.map((domain, component) => domain.values[ids[component]!]);
    const bounds = new Set(cutOffsIn(space.system, values).map(({ bound }) => bound));
    const isCertain = bounds.size === 0;
    for (const each of failing) {
      if (isCertain) each.decidedAt = state;
      else each.leaveOpen(state, bounds);
    }
    return isCertain;
  }

  isViolated(name: string): boolean {
    return this.all.some(({ property, decidedAt }) => property.name === name && decidedAt >= 0);
  }
}

/** A state in which a run must not end, and in which bounds cut off steps: the run may go on. */
interface LeftOpen {
  readonly state: number;
  readonly bounds: readonly string[];
}

class JudgedEnding<State> {
  readonly property: Ending<State>;
  readonly stepTo = undefined;
  /** The first state that is an end and not fine; -1 while there is none. */
  decidedAt = -1;
  firstOpen: LeftOpen | undefined;
  /** The number of undecided ends. */
  openEnds = 0;
  private readonly judge: Judge<State>;

  constructor(space: Space<State>, property: Ending<State>) {
    this.property = property;
    this.judge = new Judge(space, [sometimes(property.name, property.goal)]);
  }

  /** Records an undecided end, unless the property allows ends at these bounds. */
  leaveOpen(state: number, bounds: ReadonlySet<string>): void {
    const others = [...bounds].filter((bound) => !this.property.upTo.includes(bound));
    if (others.length === 0) return;
    this.firstOpen ??= { state, bounds: others };
    this.openEnds++;
  }

  private get judged(): JudgedProperty<State> {
    return this.judge.properties[0]!;
  }

  get evaluations(): number {
    return this.judged.evaluations;
  }

  /** The state for which the property threw. */
  get unanswered(): Judge<State>["unanswered"] {
    return this.judge.unanswered;
  }

  isFine(rows: Int32Array, base: number): boolean {
    return this.judge.fails(this.judged, rows, base);
  }
}
