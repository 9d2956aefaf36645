/**
 * Memoisation for the getters of a view. A step changes little of the state, and many properties then read the same
 * getter in turn.
 *
 * The getter must read the state itself and pass the values as arguments. Synod tracks those reads, so a read inside
 * the memoised function would go unnoticed whenever the result is reused.
 */

/** Reuses the last result of a pure function while its arguments are the same frozen values. */
export function memoised<Values extends readonly unknown[], Result>(
  compute: (...values: Values) => Result,
): (...values: Values) => Result {
  let last: { readonly values: Values; readonly result: Result } | undefined;
  return (...values) => {
    if (last !== undefined && areIdentical(last.values, values)) return last.result;
    const result = compute(...values);
    if (values.every(Object.isFrozen)) last = { values, result };
    return result;
  };
}

/**
 * Like `memoised`, for an array of flat items. The items are frozen and each caller gets its own array, so that one
 * property cannot modify what another reads. Freezing the array instead would slow down every loop over it.
 */
export function memoisedArray<Values extends readonly unknown[], Item>(
  compute: (...values: Values) => readonly Item[],
): (...values: Values) => Item[] {
  const shared = memoised((...values: Values) => compute(...values).map<Item>(Object.freeze));
  return (...values) => shared(...values).slice();
}

function areIdentical(some: readonly unknown[], others: readonly unknown[]): boolean {
  return some.length === others.length && some.every((value, at) => value === others[at]);
}
