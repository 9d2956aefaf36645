/**
 * A field in which guided runs compare the participants of one role with each other (ranks.ts). Fields form a tree that
 * mirrors a participant's state: a root is a whole component of the state, and its children are the fields of that
 * object, and then those of nested objects.
 */
import { combineHash, hashText } from "../../../base/hash.ts";
import { type InternedValue, LEAF, RECORD } from "../../walk/interned-value.ts";
import type { WalkCells } from "../../walk/step.ts";
import { type GuidedParticipant, getShare } from "./participants.ts";

export class ComparedField {
  readonly hash: number;
  /** Whether it only groups other fields. A nested object of primitives, such as a ballot, is compared as a whole. */
  readonly isGroup: boolean;
  /** The bit that stands for each fact (facts.ts) about this field. comparisons.ts assigns them. */
  readonly bits = new Map<number, number>();
  /** The index among a participant's components. */
  private readonly componentIndex: number;
  /** The group that it belongs to, unless it is a whole component, and its name there. */
  private readonly parent: ComparedField | undefined;
  private readonly name: string;
  private readonly initial: InternedValue | undefined;
  private readonly children = new Map<string, ComparedField>();
  /** Caches the index of this field among the keys that its group had last. */
  private lastKeys: readonly InternedValue[] | undefined;
  private place = -1;

  /** For a root, `name` is that of the role. `initial` is the field's value in the initial state. */
  constructor(name: string, componentIndex: number, initial: InternedValue | undefined, parent?: ComparedField) {
    this.hash = combineHash(parent?.hash ?? componentIndex, hashText(name));
    this.isGroup =
      initial?.kind === RECORD && (parent === undefined || initial.parts.some(({ kind }) => kind !== LEAF));
    this.componentIndex = componentIndex;
    this.parent = parent;
    this.name = name;
    this.initial = initial;
  }

  /** Returns a field of this group. */
  getChild(name: string): ComparedField {
    let field = this.children.get(name);
    if (field === undefined) {
      field = new ComparedField(name, this.componentIndex, this.initial?.field(name), this);
      this.children.set(name, field);
    }
    return field;
  }

  /** Returns the field's value for a participant in the state `cells`. */
  read(participant: GuidedParticipant, cells: WalkCells): InternedValue | undefined {
    return this.readFromShare(getShare(participant, cells, participant.components[this.componentIndex]!));
  }

  /** Returns the field's value, given the part of the component that belongs to one participant. */
  readFromShare(share: InternedValue): InternedValue | undefined {
    if (this.parent === undefined) return share;
    const group = this.parent.readFromShare(share);
    // Only an object has a shape.
    if (group?.shape === undefined) return undefined;
    // Nearly all values of a group have the same names, and this is the innermost loop of a guided step.
    if (group.keys !== this.lastKeys) this.place = group.shape.placeByName.get(this.name) ?? -1;
    this.lastKeys = group.keys;
    return this.place < 0 ? undefined : group.parts[this.place];
  }
}
