/**
 * Packs states into bits for the explicit search. The value of each component is interned to a small id. A *row* holds
 * those ids in a few 32-bit words, and starts at offset `base` in an array `rows`. The layout gives the word, shift and
 * width of each component.
 *
 * No component crosses a word boundary, so applying a step takes only a few word additions. Widths grow with the number
 * of ids. Spare bits in a word are handed out to its components in advance, because every layout change repacks all
 * rows.
 */

/** The maximum width of a component in bits, which keeps ids within the positive 32-bit integers. */
export const MAX_WIDTH = 31;

export const WORD_BITS = 32;

export class RowLayout {
  /** The number of words in a row. */
  readonly words: number;
  /** For each component, its id is `(row[word] >> shift) & mask`, and has `width` bits. */
  readonly word: Int32Array;
  readonly shift: Int32Array;
  readonly mask: Int32Array;
  readonly width: Int32Array;
  /** The bit mask of each component within its word. */
  readonly field: Int32Array;
  /** The component that owns each bit of a row, counting from the lowest bit of the first word. */
  readonly owner: Int32Array;

  /** Packs components into 32-bit words by first-fit decreasing, given the number of ids that each one has. */
  constructor(sizes: readonly number[]) {
    this.word = new Int32Array(sizes.length);
    this.shift = new Int32Array(sizes.length);
    this.width = Int32Array.from(sizes, countBitsNeeded);
    const words = distributeOverWords(this.width);
    this.words = Math.max(1, words.length);
    words.forEach((members, word) => {
      this.placeInWord(word, members, sizes);
    });
    this.mask = this.width.map((width) => 2 ** width - 1);
    this.field = this.mask.map((mask, component) => mask << this.shift[component]!);
    this.owner = new Int32Array(WORD_BITS * this.words);
    this.width.forEach((width, component) => {
      const first = WORD_BITS * this.word[component]! + this.shift[component]!;
      this.owner.fill(component, first, first + width);
    });
  }

  /**
   * Lays out the members of one word. Spare bits go one at a time to the member most likely to outgrow its field, on
   * the assumption that a component with many ids will gain more.
   */
  private placeInWord(word: number, members: readonly number[], sizes: readonly number[]): void {
    const computePressure = (member: number) => sizes[member]! ** 2 / 2 ** this.width[member]!;
    for (let spare = WORD_BITS - this.sumWidths(members); spare > 0; spare--) {
      const receivers = members.filter((member) => this.width[member]! < MAX_WIDTH);
      if (receivers.length === 0) break;
      const next = receivers.reduce((best, member) =>
        computePressure(member) > computePressure(best) ? member : best,
      );
      this.width[next] = this.width[next]! + 1;
    }
    let shift = 0;
    for (const member of members) {
      this.word[member] = word;
      this.shift[member] = shift;
      shift += this.width[member]!;
    }
  }

  private sumWidths(members: readonly number[]): number {
    return members.reduce((sum, member) => sum + this.width[member]!, 0);
  }

  /** Packs ids into a row. Each id must fit in its field. */
  pack(ids: ArrayLike<number>, rows: Int32Array, base: number): void {
    const { words, word, shift } = this;
    rows.fill(0, base, base + words);
    for (let component = 0; component < ids.length; component++) {
      const at = base + word[component]!;
      rows[at] = rows[at]! | (ids[component]! << shift[component]!);
    }
  }

  /** Unpacks a row into component ids. */
  unpack(rows: Int32Array, base: number, ids: Int32Array = new Int32Array(this.word.length)): Int32Array {
    const { word, shift, mask } = this;
    for (let component = 0; component < ids.length; component++) {
      ids[component] = (rows[base + word[component]!]! >>> shift[component]!) & mask[component]!;
    }
    return ids;
  }

  fits(component: number, id: number): boolean {
    return id <= this.mask[component]!;
  }
}

/**
 * Assigns components to words. It uses no more words than first-fit needs, and fills them as evenly as possible so that
 * each has room to grow.
 */
function distributeOverWords(bits: Int32Array): number[][] {
  const widestFirst = [...bits.keys()].sort((a, b) => bits[b]! - bits[a]! || a - b);
  /** Starts with `count` empty words. Puts each component in the one that `choose` picks, or else in a new word. */
  const fill = (count: number, choose: (freeBits: number[], width: number) => number) => {
    const words = Array.from({ length: count }, (): number[] => []);
    const freeBits = words.map(() => WORD_BITS);
    for (const component of widestFirst) {
      const width = bits[component]!;
      const chosen = choose(freeBits, width);
      const fits = chosen >= 0 && freeBits[chosen]! >= width;
      if (!fits) {
        words.push([]);
        freeBits.push(WORD_BITS);
      }
      const word = fits ? chosen : words.length - 1;
      words[word]!.push(component);
      freeBits[word]! -= width;
    }
    return words.map((members) => members.sort((a, b) => a - b));
  };
  const findFirstFit = (freeBits: number[], width: number) => freeBits.findIndex((room) => room >= width);
  const findEmptiest = (freeBits: number[]) => freeBits.indexOf(Math.max(...freeBits));
  const tight = fill(0, findFirstFit);
  const even = fill(tight.length, findEmptiest);
  return even.length > tight.length ? tight : even;
}

/** Returns the number of bits needed to represent `size` distinct ids, with a minimum of one. */
export function countBitsNeeded(size: number): number {
  return Math.max(1, 32 - Math.clz32(size - 1));
}

/**
 * Converts rows from one layout to another. Fields with the same source word, target word and shift are moved together
 * under one mask, which usually covers almost all of them.
 */
export class LayoutTranslation {
  /** Four numbers per move: source word, source mask, left shift (negative for a right shift) and target word. */
  private readonly moves: Int32Array;
  private readonly row: Int32Array;

  constructor(from: RowLayout, to: RowLayout) {
    const moves = new Map<string, { from: number; mask: number; left: number; to: number }>();
    from.width.forEach((_, component) => {
      const left = to.shift[component]! - from.shift[component]!;
      const move = { from: from.word[component]!, mask: 0, left, to: to.word[component]! };
      const key = `${move.from} ${move.to} ${left}`;
      moves.getOrInsert(key, move).mask |= from.mask[component]! << from.shift[component]!;
    });
    this.moves = Int32Array.from(
      [...moves.values()].flatMap(({ from: before, mask, left, to: after }) => [before, mask, left, after]),
    );
    this.row = new Int32Array(to.words);
  }

  /** Converts the row at `source` and writes it to `target` in the same array. The two may overlap. */
  apply(rows: Int32Array, source: number, target: number): void {
    const { moves, row } = this;
    for (let word = 0; word < row.length; word++) row[word] = 0;
    for (let at = 0; at < moves.length; at += 4) {
      const left = moves[at + 2]!;
      const field = rows[source + moves[at]!]! & moves[at + 1]!;
      const word = moves[at + 3]!;
      row[word] = row[word]! | (left >= 0 ? field << left : field >>> -left);
    }
    for (let word = 0; word < row.length; word++) rows[target + word] = row[word]!;
  }
}
