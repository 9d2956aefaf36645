/**
 * Judges states and steps by the properties. The verdicts of each part of a property are memoised in a tree, by what it
 * read. The function of a property runs only if it would read something new, on a state that records the reads. A step
 * that changes nothing that a part has read needs no look-up (read-sets.ts).
 */
import { performance } from "node:perf_hooks";
import { decides, isEmptyIn, type Span, spansOf, type Views } from "../../define/evaluate.ts";
import { evidenceMade } from "../../define/evidence.ts";
import type { Judged } from "../../define/property.ts";
import { mirrored, notDeterministic } from "../../define/purity/audit.ts";
import type { Projection, Read } from "../../define/system.ts";
import type { Value } from "../../define/value.ts";
import { frozen, requireNoViewInTheMaking } from "../../define/views.ts";
import { SynodError } from "../../errors.ts";
import { stateOf, viewsOf } from "../../trace/interpret.ts";
import type { Space } from "../space.ts";
import { type JudgedProperty, type Part, PropertyParts } from "./property-parts.ts";
import { NO_PARTS, type ReadSets } from "./read-sets.ts";
import { AFTER, FAILS, HOLDS, PlaceIds, UNKNOWN } from "./verdict-tree.ts";

/** A row in some array of rows. */
interface RowAt {
  rows: Int32Array;
  base: number;
}

export class Judge<State> {
  readonly properties: readonly JudgedProperty<State>[];
  private readonly space: Space<State>;
  /** The rows that the property being evaluated reads; for a state both are the same. */
  private readonly before: RowAt = { rows: new Int32Array(0), base: 0 };
  private readonly after: RowAt = { rows: new Int32Array(0), base: 0 };
  private readonly ids: PlaceIds;
  private readonly readers: readonly [before: Read, after: Read];
  private readonly views: Views<State>;
  /** Whether the step being judged changes anything that the property has read for the present member. */
  private hasChanged = false;
  private isEvaluating = false;
  private isStep = false;
  /** The number of evaluations, and what the present one has read, in order. */
  private evaluation = 0;
  private readonly reads: [place: number, id: number][] = [];
  private readonly propertyParts: PropertyParts<State>;
  private readonly audit: PropertyAudit<State>;
  /** The set of all parts, which an initial state affects. */
  readonly allParts: number;

  constructor(space: Space<State>, properties: readonly Judged<State>[]) {
    this.space = space;
    this.ids = new PlaceIds(space.projections);
    this.readers = [this.reader(this.before, this.after, 0), this.reader(this.after, this.before, AFTER)];
    this.views = {
      before: frozen(space.system.state(this.readers[0])),
      after: frozen(space.system.state(this.readers[1])),
      begin: () => {
        this.hasChanged = false;
      },
      hasChanged: () => this.lookAtBothEnds(),
    };
    this.audit = new PropertyAudit(space, FIRST / properties.length);
    const initial = frozen(stateOf(space.system, space.system.initial[0] ?? []));
    this.properties = properties.map((property) => ({
      property,
      spans: spansOf(property, initial),
      isEmpty: isEmptyIn(property, { before: initial, after: initial }),
      evaluations: 0,
      reads: new Set(),
      withheld: 0,
      elapsed: 0,
      decidedAt: -1,
      stepTo: undefined,
    }));
    this.propertyParts = new PropertyParts(space, this.properties, (part, before, after) =>
      this.foresees(part, before, after),
    );
    this.allParts = this.propertyParts.allParts;
  }

  /** Marks all properties as undecided, to judge another run. Memoised verdicts are kept. */
  startAfresh(): void {
    for (const judged of this.properties) {
      judged.decidedAt = -1;
      judged.stepTo = undefined;
    }
    this.propertyParts.reset();
  }

  get judgesSteps(): boolean {
    return this.propertyParts.judgesSteps;
  }

  /** The read sets of all parts. */
  get propertyReads(): ReadSets {
    return this.propertyParts.readSets;
  }

  /** The set of parts that the difference between two rows affects; all parts if the second base is negative. */
  affectedBy(rows: Int32Array, base: number, others: Int32Array, otherBase: number): number {
    if (otherBase < 0) return this.allParts;
    return this.propertyParts.readSets.compare(this.space.layout, rows, base, others, otherBase);
  }

  /**
   * Begins to judge the steps out of a state, given its parent: a step that looks the same from both need not be judged
   * again.
   */
  enter(rows: Int32Array, base: number, parentBase: number): void {
    if (this.judgesSteps) this.propertyParts.readSets.enter(this.space.layout, rows, base, rows, parentBase);
  }

  /**
   * Judges a new state, given the parts that the difference from its parent affects. Returns whether an invariant is
   * violated for the first time.
   *
   * Parts that judge steps judge it as a stuttering step. So it is known what they read in one, and a step that changes
   * none of that does not affect them.
   */
  judgeState(state: number, rows: Int32Array, base: number, affected: number): boolean {
    if (affected === NO_PARTS) return false;
    const { sets } = this.propertyParts.readSets;
    const parts = sets.in(affected);
    const ofStates = sets.ofStates(affected);
    const violated = this.look(parts, 0, ofStates, state, rows, base, rows, base);
    if (this.judgesSteps) this.look(parts, ofStates, parts.length, state, rows, base, rows, base);
    return violated;
  }

  /**
   * Judges a step out of a judged state, given the parts that it affects. Returns whether a step property is violated
   * for the first time; `noteStep` must then record the state that the step leads to.
   */
  judgeStep(
    from: number,
    rows: Int32Array,
    base: number,
    nextRows: Int32Array,
    nextBase: number,
    affected: number,
  ): boolean {
    const { sets } = this.propertyParts.readSets;
    if (sets.maskOfSteps(affected) === 0) return false;
    const parts = sets.in(affected);
    return this.look(parts, sets.ofStates(affected), parts.length, from, rows, base, nextRows, nextBase);
  }

  /**
   * Judges a state (both rows are the same then) or a step by some of the parts in a list. Returns whether a property
   * other than a witness is violated. It runs for every state, so it allocates nothing.
   */
  private look(
    list: readonly number[],
    from: number,
    to: number,
    state: number,
    rows: Int32Array,
    base: number,
    nextRows: Int32Array,
    nextBase: number,
  ): boolean {
    const { propertyParts, ids } = this;
    let violated = false;
    ids.fit(this.space.layout);
    for (let at = from; at < to; at++) {
      const part = propertyParts.parts[list[at]!]!;
      let verdict = part.tree.find(ids, rows, base, nextRows, nextBase);
      if (verdict === HOLDS || propertyParts.isDecided(part.number)) continue;
      if (verdict === UNKNOWN) verdict = this.evaluate(part, rows, base, nextRows, nextBase);
      if (verdict === HOLDS) continue;
      part.judged.decidedAt = state;
      propertyParts.markDecided(part.judged);
      if (part.judged.property.kind !== "sometimes") violated = true;
    }
    return violated;
  }

  /**
   * Whether a part is known to hold in a step, and in the state after it, given the known ids before and after; -1
   * stands for any.
   */
  private foresees(number: number, before: Int32Array, after: Int32Array): boolean {
    const { propertyParts, ids } = this;
    const part = propertyParts.parts[number]!;
    if (part.tree.foresee(ids, after, after) !== HOLDS) return false;
    return !propertyParts.isOfSteps(part) || part.tree.foresee(ids, before, after) === HOLDS;
  }

  /** Whether a property fails, or a witness is reached, in a state or in a step, even if it is decided already. */
  fails(judged: JudgedProperty<State>, rows: Int32Array, base: number, next = rows, nextBase = base): boolean {
    this.ids.fit(this.space.layout);
    for (const part of this.propertyParts.parts) {
      if (part.judged !== judged) continue;
      let verdict = part.tree.find(this.ids, rows, base, next, nextBase);
      if (verdict === UNKNOWN) verdict = this.evaluate(part, rows, base, next, nextBase);
      if (verdict === FAILS) return true;
    }
    return false;
  }

  /**
   * Throws SYN013 if a property of states depends on the order of keys or members, given the states found. Its verdicts
   * are memoised by what it reads in one order; if it reads more in the reverse order, the first states are compared
   * one by one.
   */
  auditOrder(rows: Int32Array, states: number): void {
    const { space, audit } = this;
    for (const judged of this.properties) {
      const { kind, name } = judged.property;
      if (kind === "step" || judged.decidedAt >= 0 || !audit.readsMore(judged)) continue;
      for (let state = 0; state < Math.min(states, COMPARED); state++) {
        const base = state * space.layout.words;
        if (audit.fails(judged, space.valuesOf(this.idsIn({ rows, base }))) !== this.fails(judged, rows, base))
          throw notDeterministic(
            `property ${name}`,
            "on an equal state in another order, it returns a different result",
          );
      }
    }
  }

  /** Whether a state satisfies a witness, even if it is reached already. */
  satisfies(witness: JudgedProperty<State>, rows: Int32Array, base: number): boolean {
    return this.fails(witness, rows, base);
  }

  /** Records the state that a step leads to, for the step properties just violated in `from`. */
  noteStep(from: number, to: Int32Array): void {
    for (const judged of this.properties)
      if (judged.property.kind === "step" && judged.decidedAt === from) judged.stepTo ??= to;
  }

  /** The ids of the state, twice, or of the ends of the step, for which a property threw. */
  get unanswered(): readonly [before: Int32Array, after: Int32Array] | undefined {
    if (!this.isEvaluating) return undefined;
    return [this.idsIn(this.before), this.idsIn(this.after)];
  }

  private idsIn({ rows, base }: RowAt): Int32Array {
    return this.space.layout.unpack(rows, base);
  }

  isViolated(name: string): boolean {
    return this.properties.some(
      ({ property, decidedAt }) => property.name === name && property.kind !== "sometimes" && decidedAt >= 0,
    );
  }

  /**
   * Returns the function by which properties read a row; `other` is the other end of the step. It records the first
   * read of each place.
   */
  private reader(row: RowAt, other: RowAt, offset: number): Read {
    const readIn: number[] = [];
    return (component: number, projection?: Projection): Value => {
      requireNoViewInTheMaking();
      const number = this.space.project(component, projection);
      const place = this.space.projections.places[number]!;
      this.ids.fit(this.space.layout);
      const id = this.ids.idAt(number, row.rows, row.base);
      if (this.isStep && !this.hasChanged) this.hasChanged = id !== this.ids.idAt(number, other.rows, other.base);
      if (readIn[number] !== this.evaluation) {
        readIn[number] = this.evaluation;
        this.reads.push([number + offset, id]);
      }
      return place.domain.values[id];
    };
  }

  private evaluate(
    part: Part<State>,
    rows: Int32Array,
    base: number,
    nextRows: Int32Array,
    nextBase: number,
  ): typeof HOLDS | typeof FAILS {
    const { number, judged, span, tree } = part;
    this.before.rows = rows;
    this.before.base = base;
    this.after.rows = nextRows;
    this.after.base = nextBase;
    this.reads.length = 0;
    this.evaluation++;
    judged.evaluations++;
    this.isStep = rows !== nextRows || base !== nextBase;
    const startedAt = performance.now();
    const made = evidenceMade();
    this.isEvaluating = true;
    const verdict = decides(judged.property, span, this.views) ? FAILS : HOLDS;
    judged.isEmpty &&= isEmptyIn(judged.property, this.views);
    this.isEvaluating = false;
    if (verdict === HOLDS && evidenceMade() !== made) judged.withheld++;
    judged.elapsed += performance.now() - startedAt;
    const when = !this.isStep || this.couldStutter() ? "always" : "in a step";
    for (const [place] of this.reads) {
      this.propertyParts.readSets.note(number, place % AFTER, when);
      judged.reads.add(place % AFTER);
    }
    const ends = this.isStep ? [this.before, this.after] : [this.after];
    this.audit.note(judged, span, verdict === FAILS, () => ends.map((end) => this.idsIn(end)));
    if (tree.add(this.reads, verdict)) return verdict;
    throw new SynodError("impure", `property ${judged.property.name} is not deterministic: it reads different fields`, {
      hint: "A property must depend on the state only.",
    });
  }

  /**
   * Whether the property has read a place that the step changes. That depends on both ends of the step, so each place
   * read at one end is recorded for the other too.
   */
  private lookAtBothEnds(): boolean {
    const { hasChanged } = this;
    for (const number of new Set(this.reads.map(([place]) => place % AFTER))) {
      const { component, projection } = this.space.projections.places[number]!;
      for (const read of this.readers) read(component, projection);
    }
    return hasChanged;
  }

  /** Whether the same reads are possible in a stuttering step: no place had different ids before and after. */
  private couldStutter(): boolean {
    const ids = new Map<number, number>();
    for (const [place, id] of this.reads) {
      if ((ids.get(place % AFTER) ?? id) !== id) return false;
      ids.set(place % AFTER, id);
    }
    return true;
  }
}

/**
 * The audit of properties. Their verdicts are memoised by what they read, so they must depend on nothing else, and not
 * on the order of keys or members. At the end of a run they are evaluated again on mirror images: equal values in the
 * reverse order.
 */

/**
 * The verdicts that are audited: the first `FIRST`, divided among the properties; one in `ONE_OF` of the later ones;
 * and all violations.
 */
const FIRST = 2048;
const ONE_OF = 64;
/** The most states that are compared with their mirror images. */
const COMPARED = 1024;

export class PropertyAudit<State> {
  private readonly space: Space<State>;
  /** The ends of the step, or a state twice. */
  private readonly before: Value[] = [];
  private readonly after: Value[] = [];
  /** Views of these two, which all properties share. */
  private readonly views: Views<State>;
  /** By property: the components that it reads in the mirror image of a state. */
  private readonly reads = new Map<JudgedProperty<State>, Set<number>>();
  private reading = new Set<number>();
  /** The number of first verdicts of each property that are audited. */
  private readonly first: number;

  constructor(space: Space<State>, first: number) {
    this.space = space;
    this.first = first;
    this.views = viewsOf(space.system, this.before, this.after, (value, component) => {
      this.reading.add(component);
      return mirrored(value);
    });
  }

  /** Records a verdict, given the ids of the state, or of the ends of the step. */
  note(judged: JudgedProperty<State>, span: Span, hasDecided: boolean, idsOfEnds: () => Int32Array[]): void {
    const { property, evaluations } = judged;
    if (!hasDecided && evaluations > this.first && evaluations % ONE_OF !== 0) return;
    const { space } = this;
    const [first = [], last = first] = idsOfEnds().map((ids) => space.valuesOf(ids));
    const isSame = () => this.decides(judged, span, first, last) === hasDecided;
    space.audit.note({ what: `property ${property.name}`, isSame });
  }

  private decides(judged: JudgedProperty<State>, span: Span, first: readonly Value[], last: readonly Value[]): boolean {
    const { before, after, reads } = this;
    for (let component = 0; component < first.length; component++) {
      before[component] = first[component];
      after[component] = last[component];
    }
    this.reading = reads.get(judged) ?? new Set();
    reads.set(judged, this.reading);
    return decides(judged.property, span, this.views);
  }

  /** Whether the mirror image of a state has made a property read a component that it has not read otherwise. */
  readsMore(judged: JudgedProperty<State>): boolean {
    const { places } = this.space.projections;
    const known = new Set([...judged.reads].map((place) => places[place]?.component));
    return [...(this.reads.get(judged) ?? [])].some((component) => !known.has(component));
  }

  /** Whether a property fails in the mirror image of a state. */
  fails(judged: JudgedProperty<State>, values: readonly Value[]): boolean {
    return judged.spans.some((span) => this.decides(judged, span, values, values));
  }
}
