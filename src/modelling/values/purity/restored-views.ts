/**
 * Rebuilds the memory layout of the bytes in a plain copy of a state (plain-copy.ts). A state stores each Uint8Array by
 * content alone, but the model may have created it as a buffer view (memory.ts). The recorded traits of its location
 * say so (traits.ts): `offset` for unused bytes around it, and `overlap` for memory shared with another location. Views
 * that overlap are laid out together in one new buffer.
 */
import { isBytes } from "../bytes.ts";
import type { Value } from "../value.ts";
import { type BufferMargins, getViewEnd, haveSameOverlap, layOutViews, type PlannedView } from "./memory.ts";
import { findPartnerPath, getValueAtPath, isKnownToBeWhole, type StatePath, type Trait } from "./traits.ts";

interface ViewGroupMember extends PlannedView {
  readonly place: StatePath;
}

export class RestoredViews {
  private readonly state: Value;
  private readonly isWanted: (trait: Trait) => boolean;
  private readonly restored: Trait[];
  private readonly views = new Map<StatePath, Uint8Array>();

  /** Adds the traits that it restores to `restored`. */
  constructor(state: Value, isWanted: (trait: Trait) => boolean, restored: Trait[]) {
    this.state = state;
    this.isWanted = isWanted;
    this.restored = restored;
  }

  /** Returns a copy of the bytes at a location. Those that share its memory are copied along with it. */
  copy(bytes: Uint8Array, place: StatePath): Uint8Array {
    if (!this.views.has(place)) {
      const members = this.collectGroup({ bytes, place, start: 0 }).sort((a, b) => a.start - b.start);
      const [first] = members as [ViewGroupMember];
      const last = members.reduce((a, b) => (getViewEnd(b) > getViewEnd(a) ? b : a));
      const margins = { before: this.restoreMargin(first, "before"), after: this.restoreMargin(last, "after") };
      const views = layOutViews(members as [ViewGroupMember], margins);
      for (const [at, member] of members.entries()) this.views.set(member.place, views[at] as Uint8Array);
    }
    return this.views.get(place) as Uint8Array;
  }

  /**
   * Returns the views that overlap `origin`, directly or through others, and whose contents agree where they overlap.
   */
  private collectGroup(origin: ViewGroupMember): ViewGroupMember[] {
    const members = [origin];
    const isPlaced = (place: StatePath) => this.views.has(place) || members.some((each) => each.place === place);
    const canJoin = (partner: ViewGroupMember) =>
      !isPlaced(partner.place) && members.every((each) => haveSameOverlap(each, partner));
    // This is a worklist: the loop appends to the array as it iterates.
    for (const member of members) {
      const candidates = member.place.traits
        .flatMap((trait) => this.findOverlapPartner(trait, member) ?? [])
        .filter(canJoin);
      for (const partner of candidates) {
        // If the content fits at several positions, a guess could connect bytes that never were connected.
        const isAmbiguous = candidates.some((other) => other.place === partner.place && other.start !== partner.start);
        // Earlier candidates may have joined the group since the filter above, so its test is repeated.
        if (isAmbiguous || !canJoin(partner)) continue;
        members.push(partner);
        this.restored.push(partner.trait);
      }
    }
    return members;
  }

  /** Returns the view at the other location of an `overlap` trait, if it overlaps `member` in this state. */
  private findOverlapPartner(
    trait: Trait,
    member: ViewGroupMember,
  ): (ViewGroupMember & { readonly trait: Trait }) | undefined {
    if (trait.kind !== "overlap" || !this.isWanted(trait)) return undefined;
    const place = findPartnerPath(trait, member.place) as StatePath;
    const bytes = getValueAtPath(place, this.state);
    if (!isBytes(bytes)) return undefined;
    // `trait.shift` says how far the bytes at `trait.place` start after those at the trait's other location.
    const shift = place === trait.place ? trait.shift : -trait.shift;
    const partner = { trait, place, bytes, start: member.start + shift };
    const overlaps = Math.max(member.start, partner.start) < Math.min(getViewEnd(member), getViewEnd(partner));
    return overlaps ? partner : undefined;
  }

  /** Returns the widest margin that a location has had on one side. */
  private restoreMargin({ place, bytes }: ViewGroupMember, side: keyof BufferMargins): number {
    // Steps have stored this very content only as a whole buffer, so it gets no margin.
    if (isKnownToBeWhole(place, bytes)) return 0;
    const getWidth = (trait: Trait | undefined) => (trait?.kind === "offset" ? trait.margins[side] : 0);
    let widest: Trait | undefined;
    for (const trait of place.traits) if (getWidth(trait) > getWidth(widest) && this.isWanted(trait)) widest = trait;
    if (widest !== undefined && !this.restored.includes(widest)) this.restored.push(widest);
    return getWidth(widest);
  }
}
