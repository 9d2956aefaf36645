/**
 * Rebuilds the memory layout of the bytes in a plain copy of a state (plain-copy.ts). A state stores each Uint8Array by
 * content alone, but the model may have created it as a buffer view (memory.ts). The recorded traits of its location
 * say so (traits.ts): `offset` for unused bytes around it, and `overlap` for memory shared with another location. Views
 * that overlap are laid out together in one new buffer.
 */
import { isBytes } from "../bytes.ts";
import type { Value } from "../value.ts";
import type { BufferMargins } from "./memory.ts";
import { findPartnerPath, getValueAtPath, isKnownToBeWhole, type StatePath, type Trait } from "./traits.ts";

/** Bytes that are to become a view. `start` is relative to the other views of the same buffer. */
interface PlannedView {
  readonly place: StatePath;
  readonly bytes: Uint8Array;
  readonly start: number;
}

/**
 * Returns a function that copies the bytes at a location of a state. Those that share their memory are copied along
 * with them. It adds the traits that it restores to `restored`.
 */
export function createViewRestorer(state: Value, isWanted: (trait: Trait) => boolean, restored: Trait[]) {
  const views = new Map<StatePath, Uint8Array>();

  /** Copies a group of views into one new buffer. */
  function layOut(group: PlannedView[]): void {
    group.sort((a, b) => a.start - b.start);
    const first = group[0] as PlannedView;
    const last = group.reduce((a, b) => (getEnd(b) > getEnd(a) ? b : a));
    const shift = restoreMargin(first, "before") - first.start;
    const memory = new Uint8Array(shift + getEnd(last) + restoreMargin(last, "after"));
    // Fill the buffer with other bytes, so that code that ignores the offset cannot read the right ones by chance.
    for (let at = 0; at < memory.length; at++) memory[at] = ~(first.bytes[at % first.bytes.length] ?? 0);
    for (const { place, bytes, start } of group) {
      const view = new Uint8Array(memory.buffer, shift + start, bytes.length);
      view.set(bytes);
      views.set(place, Buffer.isBuffer(bytes) ? Buffer.from(memory.buffer, view.byteOffset, view.length) : view);
    }
  }

  /** Returns the views that overlap `origin`, directly or through others, and whose contents agree where they do. */
  function collectGroup(origin: PlannedView): PlannedView[] {
    const members = [origin];
    const canJoin = (partner: PlannedView) =>
      !views.has(partner.place) &&
      members.every((each) => each.place !== partner.place && haveSameOverlap(each, partner));
    // This is a worklist: the loop appends to the array as it iterates.
    for (const member of members) {
      const candidates = member.place.traits
        .flatMap((trait) => findOverlapPartner(trait, member) ?? [])
        .filter(canJoin);
      for (const partner of candidates) {
        // If the content fits at several positions, a guess could connect bytes that never were connected.
        const isAmbiguous = candidates.some((other) => other.place === partner.place && other.start !== partner.start);
        // Earlier candidates may have joined the group since the filter above, so its test is repeated.
        if (isAmbiguous || !canJoin(partner)) continue;
        members.push(partner);
        restored.push(partner.trait);
      }
    }
    return members;
  }

  /** Returns the view at the other location of an `overlap` trait, if it overlaps `member` in this state. */
  function findOverlapPartner(trait: Trait, member: PlannedView) {
    if (trait.kind !== "overlap" || !isWanted(trait)) return undefined;
    const place = findPartnerPath(trait, member.place) as StatePath;
    const bytes = getValueAtPath(place, state);
    if (!isBytes(bytes)) return undefined;
    // `trait.shift` says how far the bytes at `trait.place` start after those at the trait's other location.
    const shift = place === trait.place ? trait.shift : -trait.shift;
    const partner = { trait, place, bytes, start: member.start + shift };
    const overlaps = Math.max(member.start, partner.start) < Math.min(getEnd(member), getEnd(partner));
    return overlaps ? partner : undefined;
  }

  /** Returns the widest margin that a location has had on one side. */
  function restoreMargin({ place, bytes }: PlannedView, side: keyof BufferMargins): number {
    // Steps have stored this very content only as a whole buffer, so it gets no margin.
    if (isKnownToBeWhole(place, bytes)) return 0;
    const getWidth = (trait: Trait | undefined) => (trait?.kind === "offset" ? trait.margins[side] : 0);
    let widest: Trait | undefined;
    for (const trait of place.traits) if (getWidth(trait) > getWidth(widest) && isWanted(trait)) widest = trait;
    if (widest !== undefined && !restored.includes(widest)) restored.push(widest);
    return getWidth(widest);
  }

  return (bytes: Uint8Array, place: StatePath): Uint8Array => {
    if (!views.has(place)) layOut(collectGroup({ place, bytes, start: 0 }));
    return views.get(place) as Uint8Array;
  };
}

const getEnd = ({ bytes, start }: PlannedView): number => start + bytes.length;

/** Returns whether two views have the same content where they overlap. */
function haveSameOverlap(a: PlannedView, b: PlannedView): boolean {
  for (let at = Math.max(a.start, b.start); at < Math.min(getEnd(a), getEnd(b)); at++)
    if (a.bytes[at - a.start] !== b.bytes[at - b.start]) return false;
  return true;
}
