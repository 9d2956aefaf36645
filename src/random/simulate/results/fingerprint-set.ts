/** Counts distinct state fingerprints. A Set of millions of them would take several hundred megabytes. */

/** The table grows when it is more than this full. Its length is three times a power of two. */
const MAX_LOAD_FACTOR = 2 / 3;

export class FingerprintSet {
  size = 0;
  /** A hash table with linear probing. A free slot holds NaN. */
  private slots = new Float64Array(3 << 8).fill(Number.NaN);

  add(fingerprint: number): void {
    if (!this.insert(fingerprint)) return;
    if (++this.size <= MAX_LOAD_FACTOR * this.slots.length) return;
    const old = this.slots;
    this.slots = new Float64Array(2 * old.length).fill(Number.NaN);
    for (const each of old) if (!Number.isNaN(each)) this.insert(each);
  }

  /** Returns whether the fingerprint was new. */
  private insert(fingerprint: number): boolean {
    const { slots } = this;
    let slot = (fingerprint >>> 0) % slots.length;
    for (; !Number.isNaN(slots[slot]); slot = (slot + 1) % slots.length) if (slots[slot] === fingerprint) return false;
    slots[slot] = fingerprint;
    return true;
  }
}
