/**
 * The blocks of a group (transitions.ts), by the ids of the components that it reads. A hash table has every
 * combination of ids that has occurred, with the number of its block and the offset of its packed form. Offsets depend
 * on the layout of rows: they are cleared with it and entered again on demand. The search looks up every group in every
 * state, so a direct table, indexed by the ids themselves, comes first if it is small enough.
 */

/** The most places of the direct table, in all and for each known combination. */
const MOST_PLACES = 1 << 20;
const PLACES_EACH = 64;

/** A slot of the hash table: the number of a block plus 1 (0 if the slot is free), its offset, and the ids read. */
const OFFSET = 1;
const IDS = 2;

/** A dimension of the direct table: a component, the number of its ids with a place, and the distance between these. */
export interface Axis {
  readonly component: number;
  readonly places: number;
  readonly distance: number;
}

export class GroupTable {
  private readonly reads: Int32Array;
  private readonly stride: number;
  private slots: Int32Array;
  /** The number of known combinations of ids. */
  count = 0;
  /** By position in `reads`: the number of ids so far. */
  private readonly sizes: number[];
  direct: Int32Array = outside(1);
  /**
   * The first three components read, those with more ids first, so that neighbouring places are used together; the
   * number of their ids with a place; and the distance between these. A group that reads fewer components repeats one
   * of them, at distance 0.
   */
  private one = 0;
  private two = 0;
  private three = 0;
  private onesPlaces = 0;
  private twosPlaces = 0;
  private threesPlaces = 0;
  private twosDistance = 0;
  private threesDistance = 0;

  constructor(reads: readonly number[]) {
    this.reads = Int32Array.from(reads);
    this.stride = IDS + reads.length;
    this.slots = new Int32Array(8 * this.stride);
    this.sizes = reads.map(() => 1);
  }

  /** The offset of the block for the given ids; 0 if it is not known. */
  find(ids: Int32Array): number {
    const one = ids[this.one]!;
    const two = ids[this.two]!;
    const three = ids[this.three]!;
    if (one < this.onesPlaces && two < this.twosPlaces && three < this.threesPlaces)
      return this.direct[one + Math.imul(two, this.twosDistance) + Math.imul(three, this.threesDistance)]!;
    return this.slots[this.slotOf(ids) + OFFSET]!;
  }

  /** The dimensions of the direct table; empty if there is none. */
  get axes(): readonly Axis[] {
    if (this.onesPlaces === 0) return [];
    const axes = [
      { component: this.one, places: this.onesPlaces, distance: 1 },
      { component: this.two, places: this.twosPlaces, distance: this.twosDistance },
      { component: this.three, places: this.threesPlaces, distance: this.threesDistance },
    ];
    return axes.slice(0, this.reads.length);
  }

  /** The number of the block for the given ids; -1 if there is none. */
  blockOf(ids: Int32Array): number {
    return this.slots[this.slotOf(ids)]! - 1;
  }

  /** Remembers the block of a new combination of ids. */
  add(ids: Int32Array, block: number): void {
    this.slots[this.enter(ids)] = block + 1;
    this.count++;
    this.reads.forEach((component, position) => {
      this.sizes[position] = Math.max(this.sizes[position]!, ids[component]! + 1);
    });
    if (2 * this.count * this.stride > this.slots.length) this.grow(2 * this.slots.length);
  }

  /** Enters the offset of the block for the given ids, which must have been added. */
  put(ids: Int32Array, offset: number): void {
    this.slots[this.slotOf(ids) + OFFSET] = offset;
    const place = this.placeOf(ids);
    if (place >= 0) this.direct[place] = offset;
  }

  /** Clears all offsets. */
  forget(): void {
    for (let slot = 0; slot < this.slots.length; slot += this.stride) this.slots[slot + OFFSET] = 0;
    this.layOut();
  }

  private placeOf(ids: Int32Array): number {
    const one = ids[this.one]!;
    const two = ids[this.two]!;
    const three = ids[this.three]!;
    if (one >= this.onesPlaces || two >= this.twosPlaces || three >= this.threesPlaces) return -1;
    return one + two * this.twosDistance + three * this.threesDistance;
  }

  /** Enlarges the direct table if an id has no place in it. */
  fit(): void {
    if (this.axes.every(({ component, places }) => places >= this.sizes[this.reads.indexOf(component)]!)) return;
    this.grow(this.slots.length);
  }

  /** Makes an empty direct table, with places for all ids so far and for some more. */
  private layOut(): void {
    const order = [...this.sizes.keys()].sort((a, b) => this.sizes[b]! - this.sizes[a]!);
    const places = order.map((position) => 2 + Math.ceil(1.25 * this.sizes[position]!));
    const all = places.reduce((product, each) => product * each, 1);
    const isDirect = order.length <= 3 && all <= Math.min(MOST_PLACES, PLACES_EACH * (this.count + 16));
    const [one = 0, two = one, three = one] = order.map((position) => this.reads[position]!);
    const [ones = 1, twos, threes] = places;
    this.one = one;
    this.two = two;
    this.three = three;
    this.onesPlaces = isDirect ? ones : 0;
    this.twosPlaces = twos ?? ones;
    this.threesPlaces = threes ?? ones;
    this.twosDistance = twos === undefined ? 0 : ones;
    this.threesDistance = threes === undefined ? 0 : ones * (twos as number);
    this.direct = outside(isDirect ? all : 1);
  }

  /** The slot with the given ids, or the free one where they belong. */
  private slotOf(ids: Int32Array): number {
    const { slots, reads, stride } = this;
    let hash = 0;
    // With `+` optimised code would treat the hash as a floating-point number once it has overflowed.
    for (let position = 0; position < reads.length; position++)
      hash = Math.imul(hash ^ ids[reads[position]!]!, 0x9e3779b1) ^ (hash >>> 15);
    const mask = slots.length / stride - 1;
    for (let number = (hash ^ (hash >>> 16)) & mask; ; number = (number + 1) & mask) {
      const slot = number * stride;
      if (slots[slot] === 0) return slot;
      let position = 0;
      while (position < reads.length && slots[slot + IDS + position] === ids[reads[position]!]) position++;
      if (position === reads.length) return slot;
    }
  }

  private enter(ids: Int32Array): number {
    const slot = this.slotOf(ids);
    for (let position = 0; position < this.reads.length; position++)
      this.slots[slot + IDS + position] = ids[this.reads[position]!]!;
    return slot;
  }

  private grow(length: number): void {
    const { slots: old, stride, reads } = this;
    this.slots = new Int32Array(length);
    const ids = new Int32Array(1 + Math.max(0, ...reads));
    this.layOut();
    for (let slot = 0; slot < old.length; slot += stride) {
      if (old[slot] === 0) continue;
      for (let position = 0; position < reads.length; position++) ids[reads[position]!] = old[slot + IDS + position]!;
      this.slots[this.enter(ids)] = old[slot]!;
      this.put(ids, old[slot + OFFSET]!);
    }
  }
}

/**
 * An array whose elements are outside the heap, even if they are few: only then does optimised code contain their
 * address (transition-cache.ts).
 */
export function outside(length: number): Int32Array {
  return new Int32Array(new ArrayBuffer(4 * length));
}
