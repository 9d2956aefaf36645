/**
 * Describes a state by *ranks*, so that guided runs can tell which states are unusual (corpora.ts). The rank of a
 * participant in a field says how its value there compares with those of the other participants of its role: which
 * comparison facts (facts.ts), such as "longer" or "less", hold against some of them, and which against a majority.
 * "Its log is longer than some, but not than most" is a rank. Each rank is reported as a hash.
 */
import { combineHash } from "../../../base/hash.ts";
import { type InternedValue, RECORD } from "../../walk/interned-value.ts";
import type { ComparisonCache } from "./comparisons.ts";
import { ComparedField } from "./fields.ts";
import { type GuidedParticipant, getShare } from "./participants.ts";
import type { GuidedRun } from "./run.ts";

/** Receives a hash of a rank. */
type OnRank = (rank: number) => void;

export class Ranks {
  /** For each participant, the numbers of all participants of its role. */
  readonly roles: readonly (readonly number[])[];
  private readonly run: GuidedRun;
  /** For each participant, the fields that are whole components. */
  private readonly rootFields: readonly (readonly ComparedField[])[];
  private readonly comparisons: ComparisonCache;
  private readonly onRank: OnRank;
  /**
   * Scratch space, indexed by position in a role. `reportFieldRanks` fills `values` with each participant's value in
   * one field. `computeRoughRank` fills `facts` with a bit mask of the facts between one value and each other.
   */
  private readonly values: (InternedValue | undefined)[] = [];
  private readonly facts: number[] = [];

  constructor(run: GuidedRun, comparisons: ComparisonCache, onRank: OnRank) {
    const { participants, walk } = run;
    const initial = walk.getInitialCells(0);
    const rootFields = new Map<string, ComparedField[]>();
    const createRootFields = (participant: GuidedParticipant) =>
      participant.components.map(
        (component, at) => new ComparedField(participant.role, at, getShare(participant, initial, component)),
      );
    this.run = run;
    const numbersByRole = Map.groupBy(participants.keys(), (each) => participants[each]!.role);
    this.roles = participants.map(({ role }) => numbersByRole.get(role)!);
    this.rootFields = participants.map((participant) =>
      rootFields.getOrInsertComputed(participant.role, () => createRootFields(participant)),
    );
    this.comparisons = comparisons;
    this.onRank = onRank;
  }

  /**
   * Reports the ranks of all participants in the role of participant `number`. It covers the fields in which the last
   * step has changed that participant or, with `inAllFields`, all fields.
   */
  reportAfterStep(number: number, inAllFields: boolean): void {
    const { walk, participants } = this.run;
    const participant = participants[number]!;
    for (const field of this.rootFields[number]!) {
      const [now, before] = [field.read(participant, walk.cells), field.read(participant, walk.cellsBefore)];
      this.visit(number, field, now, before, inAllFields);
    }
  }

  /** Descends through nested objects, and reports the ranks in each field that is compared as a whole. */
  private visit(
    number: number,
    field: ComparedField,
    now: InternedValue | undefined,
    before: InternedValue | undefined,
    inAllFields: boolean,
  ): void {
    if (now === before && !inAllFields) return;
    if (!field.isGroup || now?.kind !== RECORD) return this.reportFieldRanks(this.roles[number]!, field);
    for (const name of now.shape!.names)
      this.visit(number, field.getChild(name), now.field(name), before?.field(name), inAllFields);
  }

  /** Reports the ranks of a role in one field. */
  private reportFieldRanks(role: readonly number[], field: ComparedField): void {
    const { values } = this;
    const { walk, participants } = this.run;
    const initial = walk.getInitialCells(walk.initial);
    for (let at = 0; at < role.length; at++) values[at] = field.read(participants[role[at]!]!, walk.cells);
    for (let at = 0; at < role.length; at++) {
      // A participant with the same value as the one before it compares with its peers in the same way.
      if (at > 0 && values[at] === values[at - 1]) continue;
      const rough = this.computeRoughRank(field, at, role.length, field.read(participants[role[at]!]!, initial));
      this.onRank(combineHash(rough, this.computeMajorityFacts(role.length)));
    }
  }

  /**
   * Returns a hash of the facts that hold between `values[at]` and any other value, and fills `facts`. For a
   * participant without peers, the initial value stands in for theirs.
   */
  private computeRoughRank(
    field: ComparedField,
    at: number,
    count: number,
    initial: InternedValue | undefined,
  ): number {
    const { comparisons, values, facts } = this;
    const value = values[at];
    let anyFacts = 0;
    for (let other = 0; other < count; other++) {
      facts[other] = other === at ? 0 : comparisons.compareField(field, value, values[other]);
      anyFacts |= facts[other]!;
    }
    if (count === 1 && value && initial)
      anyFacts = comparisons.hashChange(value, initial, field.hash, "with distances");
    // The rank also includes the value's words, such as "leader", and whether it is still the initial value.
    const words = value === undefined ? 0 : comparisons.hashWords(value);
    return combineHash(combineHash(field.hash, anyFacts), words + Number(value === initial));
  }

  /** Returns the bits that are set in `facts` for a majority of the role. Call it after `computeRoughRank`. */
  private computeMajorityFacts(count: number): number {
    const { facts } = this;
    let majorityFacts = 0;
    // Any majority includes a participant in the first half, so only their facts need be counted.
    for (let first = 0; 2 * first < count; first++) {
      let remainingBits = facts[first]! & ~majorityFacts;
      while (remainingBits !== 0) {
        const lowestBit = remainingBits & -remainingBits;
        remainingBits ^= lowestBit;
        let holding = 0;
        for (let other = first; other < count; other++) if (facts[other]! & lowestBit) holding++;
        if (2 * holding > count) majorityFacts |= lowestBit;
      }
    }
    return majorityFacts;
  }
}
