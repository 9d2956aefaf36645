/**
 * All permutations of symmetric nodes. Each is a number; a table gives the component that it takes to a place, and the
 * image of each value. The canonical form of a state is the least of its images.
 */
import { grown } from "../arena.ts";
import type { Automorphism } from "./automorphism.ts";

/** A state, a step or a run, given by the ids of its states. */
export type Ends = readonly Int32Array[];

export class Permutations {
  /** Permutation 0 is the identity, and the next ones are the transpositions. */
  readonly count: number;
  private readonly size: number;
  private readonly transpositions: readonly Automorphism[];
  private readonly compareAll: () => void;
  /** By permutation from 1 on, the one that it extends and the transposition that it adds. */
  private readonly extensions: (readonly [number, Automorphism])[] = [];
  /** By permutation and place, the component that it takes there. */
  private readonly sources: Int32Array;
  /** By component, for each id its images under all permutations, plus 1. */
  private readonly images: Int32Array[];
  private readonly least: Int32Array;

  /** `compareAll` lets the transpositions learn the images of all values so far. */
  constructor(transpositions: readonly Automorphism[], compareAll: () => void) {
    this.transpositions = transpositions;
    this.compareAll = compareAll;
    const identity = [...transpositions[0]!.components.keys()];
    const permutations = [identity];
    const known = new Set([String(identity)]);
    // The list grows during this loop.
    for (const [permutation, sources] of permutations.entries())
      for (const transposition of transpositions) {
        const extended = transposition.components.map((place) => sources[place]!);
        if (known.size === known.add(String(extended)).size) continue;
        permutations.push(extended);
        this.extensions.push([permutation, transposition]);
      }
    this.count = permutations.length;
    this.size = identity.length;
    this.sources = Int32Array.from(permutations.flat());
    this.images = identity.map(() => new Int32Array(0));
    this.least = new Int32Array(this.size);
  }

  /** Replaces the ids of a state by those of its canonical form. Returns whether that is another state. */
  canonicalise(ids: Int32Array): boolean {
    const { count, least } = this;
    this.learn(ids);
    least.set(ids);
    let isOther = false;
    for (let permutation = 1; permutation < count; permutation++) {
      if (this.compare(permutation, ids, least) >= 0) continue;
      this.apply(permutation, ids, least);
      isOther = true;
    }
    if (isOther) ids.set(least);
    return isOther;
  }

  /** Returns the number of different images of a state. */
  orbitSizeOf(ids: Int32Array): number {
    this.learn(ids);
    let same = 1;
    for (let permutation = 1; permutation < this.count; permutation++)
      if (this.compare(permutation, ids, ids) === 0) same++;
    return this.count / same;
  }

  /** Compares an image of a learned state with another state, in lexicographic order. */
  private compare(permutation: number, ids: Int32Array, other: Int32Array): number {
    const { count, size, images, sources } = this;
    for (let place = 0; place < size; place++) {
      const source = sources[permutation * size + place]!;
      const image = images[source]![ids[source]! * count + permutation]! - 1;
      if (image !== other[place]) return image - other[place]!;
    }
    return 0;
  }

  /** Writes the image of a state under a permutation into an array. */
  apply(permutation: number, ids: Int32Array, into: Int32Array): Int32Array {
    const { count, size, images, sources } = this;
    this.learn(ids);
    for (let place = 0; place < size; place++) {
      const source = sources[permutation * size + place]!;
      into[place] = images[source]![ids[source]! * count + permutation]! - 1;
    }
    return into;
  }

  /** Returns `states` and its images, each with a key of its own. Keys in `known` are left out, and new ones added. */
  *imagesOf(states: Ends, keyOf: (states: Ends) => string, known = new Set<string>()): Generator<Ends> {
    const found = [states];
    known.add(keyOf(states));
    // The list grows during this loop.
    for (const each of found) {
      yield each;
      for (let permutation = 1; permutation <= this.transpositions.length; permutation++) {
        const image = each.map((ids) => this.apply(permutation, ids, new Int32Array(ids.length)));
        if (known.size < known.add(keyOf(image)).size) found.push(image);
      }
    }
  }

  /** Returns the orbits of some components: with all that can take their place. */
  orbitsOf(components: readonly number[]): number[] {
    const all = new Set(components);
    for (const each of all) for (const transposition of this.transpositions) all.add(transposition.components[each]!);
    return [...all];
  }

  /** Finds the images of all values of a state. Throws Asymmetry. */
  learn(ids: Int32Array): void {
    const { size, count, images } = this;
    for (let component = 0; component < size; component++) {
      const id = ids[component]!;
      const table = images[component]!;
      if (id * count >= table.length || table[id * count] === 0) this.findImages(component, id);
    }
  }

  private findImages(component: number, id: number): void {
    const { count, images } = this;
    this.compareAll();
    const [places, found] = [[component], [id]];
    for (const [before, transposition] of this.extensions) {
      found.push(transposition.imageOf(places[before]!, found[before]!));
      places.push(transposition.components[places[before]!]!);
    }
    if ((id + 1) * count > images[component]!.length)
      images[component] = grown(images[component]!, 2 * (id + 1) * count);
    for (let permutation = 0; permutation < count; permutation++)
      images[component]![id * count + permutation] = found[permutation]! + 1;
  }
}
