/** Lazily computed values. */

/** The methods that a Map, a WeakMap and a `SingleEntryCache` have in common. */
export interface Cache<Key, Value> {
  get(key: Key): Value | undefined;
  getOrInsertComputed(key: Key, compute: (key: Key) => NoInfer<Value>): Value;
}

/** Returns a function that computes an object on its first call. */
export function computeOnce<Value extends object>(compute: () => Value): () => Value {
  let value: Value | undefined;
  return () => (value ??= compute());
}

/** A cache that keeps only its latest entry. A WeakMap of short-lived keys slows down garbage collection. */
export class SingleEntryCache<Key extends object, Value> implements Cache<Key, Value> {
  private key: Key | undefined;
  private value: Value | undefined;

  get(key: Key): Value | undefined {
    return key === this.key ? this.value : undefined;
  }

  getOrInsertComputed(key: Key, compute: (key: Key) => Value): Value {
    if (key !== this.key) {
      this.value = compute(key);
      this.key = key;
    }
    return this.value as Value;
  }
}
