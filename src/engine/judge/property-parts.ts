/**
 * The parts of properties, which are judged separately: a whole property, or its verdict on one member of a list.
 */
import type { Span } from "../../define/evaluate.ts";
import type { Judged } from "../../define/property.ts";
import type { Space } from "../space.ts";
import { PartSets, type PartVerdicts, ReadSets } from "./read-sets.ts";
import { VerdictTree } from "./verdict-tree.ts";

/** The progress of a property in a search. */
export interface JudgedProperty<State> {
  readonly property: Judged<State>;
  /** The parts in which it is judged: the whole, or each member. */
  readonly spans: readonly Span[];
  /** Whether the property is about the members of a list that has been empty so far. */
  isEmpty: boolean;
  /** The number of evaluations. */
  evaluations: number;
  /** The numbers of all places that it has read. */
  readonly reads: Set<number>;
  /** Evaluations that made evidence and returned none. */
  withheld: number;
  /** Milliseconds spent in evaluations. */
  elapsed: number;
  /**
   * The state in which it was first violated, or first reached; for a step the one that the step leaves. -1 while there
   * is none.
   */
  decidedAt: number;
  /** The ids of the state that a violating step leads to. */
  stepTo: Int32Array | undefined;
}

export interface Part<State> {
  readonly number: number;
  readonly judged: JudgedProperty<State>;
  readonly span: Span;
  readonly tree: VerdictTree;
}

export class PropertyParts<State> {
  /** Those that judge states, then those that judge steps. */
  readonly parts: readonly Part<State>[];
  readonly readSets: ReadSets;
  /** By part, whether its property is decided. */
  private readonly decided: boolean[];
  private readonly firstOfSteps: number;
  /** The number of undecided parts that judge steps. */
  private stepsLeft = 0;

  constructor(space: Space<State>, properties: readonly JudgedProperty<State>[], foresees: PartVerdicts["foresees"]) {
    const isOfSteps = ({ property }: JudgedProperty<State>) => property.kind === "step";
    this.parts = [...properties.filter((judged) => !isOfSteps(judged)), ...properties.filter(isOfSteps)]
      .flatMap((judged) => judged.spans.map((span) => ({ judged, span, tree: new VerdictTree() })))
      .map((part, number) => ({ number, ...part }));
    this.firstOfSteps = this.parts.filter(({ judged }) => !isOfSteps(judged)).length;
    this.readSets = new ReadSets(space.projections, space.domains.length, new PartSets(this.firstOfSteps), {
      isDecided: (part) => this.isDecided(part),
      foresees,
    });
    this.decided = this.parts.map(() => false);
    this.reset();
  }

  /** All parts, as a set. */
  get allParts(): number {
    return this.readSets.sets.numberOf(this.parts.map(({ number }) => number));
  }

  /** Marks all properties as undecided. */
  reset(): void {
    this.decided.fill(false);
    this.stepsLeft = this.parts.length - this.firstOfSteps;
    this.readSets.recomputeAll();
  }

  isOfSteps({ number }: Part<State>): boolean {
    return number >= this.firstOfSteps;
  }

  /** Whether any undecided part judges steps. */
  get judgesSteps(): boolean {
    return this.stepsLeft > 0;
  }

  isDecided(part: number): boolean {
    return this.decided[part]!;
  }

  /** A decided property is not judged again. */
  markDecided(judged: JudgedProperty<State>): void {
    for (const part of this.parts) {
      if (part.judged !== judged || this.decided[part.number]) continue;
      this.decided[part.number] = true;
      if (this.isOfSteps(part)) this.stepsLeft--;
    }
    this.readSets.recomputeAll();
  }
}
