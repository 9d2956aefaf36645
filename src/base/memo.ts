/** Lazily computed values, and lazily populated maps. */

/** The methods that a Map, a WeakMap and a `LastEntry` have in common. */
export interface Cache<Key, Made> {
  get(key: Key): Made | undefined;
  has(key: Key): boolean;
  set(key: Key, value: NoInfer<Made>): unknown;
}

/** Looks up a key in a cache, computing and storing the value on first use. */
export function memoised<Key, Made>(map: Cache<Key, Made>, key: Key, make: (key: Key) => Made): Made {
  const known = map.get(key);
  if (known !== undefined || map.has(key)) return known as Made;
  const made = make(key);
  map.set(key, made);
  return made;
}

/** Returns a function that computes an object on its first call. */
export function lazily<Made extends object>(make: () => Made): () => Made {
  let made: Made | undefined;
  return () => (made ??= make());
}

/** A cache that keeps only its latest entry. A WeakMap of short-lived keys slows down garbage collection. */
export class LastEntry<Key extends object, Made> implements Cache<Key, Made> {
  private key: Key | undefined;
  private value: Made | undefined;

  get(key: Key): Made | undefined {
    return key === this.key ? this.value : undefined;
  }

  has(key: Key): boolean {
    return key === this.key;
  }

  set(key: Key, value: Made): void {
    this.key = key;
    this.value = value;
  }
}
