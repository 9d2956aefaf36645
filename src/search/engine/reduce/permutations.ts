/**
 * Enumerates the permutations of the symmetric nodes, for node-symmetry.ts, and applies them to states. A state is an
 * array with one value id per component. The canonical form of a state is its lexicographically smallest symmetric
 * image.
 *
 * Permutations are numbered, and built from transpositions (transpositions.ts). Tables give the component that each
 * permutation moves to each position, and the image of each value.
 */
import { growArray } from "../memory.ts";
import type { Automorphism } from "./automorphism.ts";

/** A state, step or run, represented by the ids of its states. */
export type StateSequence = readonly Int32Array[];

export class Permutations {
  /** The number of permutations. Permutation 0 is the identity, and the transpositions come next. */
  readonly count: number;
  /** The number of components in a state. */
  private readonly size: number;
  /** One for each transposition. It maps the values of the two nodes to each other (automorphism.ts). */
  private readonly automorphisms: readonly Automorphism[];
  private readonly compareAll: () => void;
  /** For each permutation except the identity, the permutation that it extends and the transposition that it adds. */
  private readonly extensions: (readonly [number, Automorphism])[] = [];
  /** For each permutation and position, the component that is moved there. */
  private readonly sources: Int32Array;
  /**
   * For each component, a table whose entry `id * count + permutation` is the image of the id plus 1, or 0 if unknown.
   */
  private readonly images: Int32Array[];
  private readonly smallestImage: Int32Array;

  /**
   * `compareAll` is called before images are looked up. It must let the automorphisms learn those of all values so far.
   */
  constructor(automorphisms: readonly Automorphism[], compareAll: () => void) {
    this.automorphisms = automorphisms;
    this.compareAll = compareAll;
    const identity = [...automorphisms[0]!.transposition.components.keys()];
    const permutations = [identity];
    const known = new Set([String(identity)]);
    // This is a worklist: the loop appends to the array as it iterates.
    for (const [permutation, sources] of permutations.entries())
      for (const automorphism of automorphisms) {
        const extended = automorphism.transposition.components.map((place) => sources[place]!);
        const key = String(extended);
        if (known.has(key)) continue;
        known.add(key);
        permutations.push(extended);
        this.extensions.push([permutation, automorphism]);
      }
    this.count = permutations.length;
    this.size = identity.length;
    this.sources = Int32Array.from(permutations.flat());
    this.images = identity.map(() => new Int32Array(0));
    this.smallestImage = new Int32Array(this.size);
  }

  /** Replaces a state's ids with those of its canonical form, and returns whether they changed. */
  canonicalise(ids: Int32Array): boolean {
    const { count, smallestImage } = this;
    this.computeImages(ids);
    smallestImage.set(ids);
    let hasChanged = false;
    for (let permutation = 1; permutation < count; permutation++) {
      if (this.compare(permutation, ids, smallestImage) >= 0) continue;
      this.apply(permutation, ids, smallestImage);
      hasChanged = true;
    }
    if (hasChanged) ids.set(smallestImage);
    return hasChanged;
  }

  /** Returns the number of distinct images of a state. */
  computeOrbitSize(ids: Int32Array): number {
    this.computeImages(ids);
    // By the orbit-stabiliser theorem, divide by the number of permutations that leave the state unchanged.
    let stabiliserSize = 1;
    for (let permutation = 1; permutation < this.count; permutation++)
      if (this.compare(permutation, ids, ids) === 0) stabiliserSize++;
    return this.count / stabiliserSize;
  }

  /**
   * Compares an image of a state lexicographically with another state. `computeImages` must have been called on the
   * state.
   */
  private compare(permutation: number, ids: Int32Array, other: Int32Array): number {
    const { count, size, images, sources } = this;
    for (let place = 0; place < size; place++) {
      const source = sources[permutation * size + place]!;
      const image = images[source]![ids[source]! * count + permutation]! - 1;
      if (image !== other[place]) return image - other[place]!;
    }
    return 0;
  }

  /** Applies a permutation to a state, writing the image to `into`. */
  apply(permutation: number, ids: Int32Array, into: Int32Array): Int32Array {
    const { count, size, images, sources } = this;
    this.computeImages(ids);
    for (let place = 0; place < size; place++) {
      const source = sources[permutation * size + place]!;
      into[place] = images[source]![ids[source]! * count + permutation]! - 1;
    }
    return into;
  }

  /**
   * Yields `states` and its images, deduplicated by key. Keys already in `known` are skipped, and new ones are added.
   */
  *generateImages(
    states: StateSequence,
    computeKey: (states: StateSequence) => string,
    known = new Set<string>(),
  ): Generator<StateSequence> {
    const found = [states];
    known.add(computeKey(states));
    // This is a worklist: the loop appends to the array as it iterates.
    for (const each of found) {
      yield each;
      // The transpositions suffice, because repeating them generates every permutation.
      for (let permutation = 1; permutation <= this.automorphisms.length; permutation++) {
        const image = each.map((ids) => this.apply(permutation, ids, new Int32Array(ids.length)));
        const key = computeKey(image);
        if (known.has(key)) continue;
        known.add(key);
        found.push(image);
      }
    }
  }

  /** Returns the union of the orbits of the given components. */
  uniteOrbits(components: readonly number[]): number[] {
    const all = new Set(components);
    for (const each of all)
      for (const { transposition } of this.automorphisms) all.add(transposition.components[each]!);
    return [...all];
  }

  /** Computes the images of every value in a state. Throws AsymmetryError if one has no image. */
  computeImages(ids: Int32Array): void {
    const { size, count, images } = this;
    for (let component = 0; component < size; component++) {
      const id = ids[component]!;
      const table = images[component]!;
      if (id * count >= table.length || table[id * count] === 0) this.computeValueImages(component, id);
    }
  }

  private computeValueImages(component: number, id: number): void {
    const { count, images } = this;
    this.compareAll();
    // For each permutation, the component to which it moves the value, and the value's id there. Each follows from an
    // earlier permutation by one more transposition.
    const targets = [component];
    const imageIds = [id];
    for (const [earlier, automorphism] of this.extensions) {
      imageIds.push(automorphism.getImage(targets[earlier]!, imageIds[earlier]!));
      targets.push(automorphism.transposition.components[targets[earlier]!]!);
    }
    if ((id + 1) * count > images[component]!.length)
      images[component] = growArray(images[component]!, 2 * (id + 1) * count);
    for (let permutation = 0; permutation < count; permutation++)
      images[component]![id * count + permutation] = imageIds[permutation]! + 1;
  }
}
