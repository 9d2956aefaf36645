/** Removes duplicates from lists, and looks things up by name in them. All functions keep the order of the items. */

interface HasName {
  readonly name: string;
}

export const dedupe = <Item>(items: Iterable<Item> = []): Item[] => [...new Set(items)];

/** Keeps the first item with each key. */
export function dedupeBy<Item>(items: readonly Item[], getKey: (item: Item) => unknown): Item[] {
  const keys = items.map(getKey);
  return items.filter((_, at) => keys.indexOf(keys[at]) === at);
}

/** Keeps the first of the items that are the same. */
export function dedupeWith<Item>(items: readonly Item[], isSame: (a: Item, b: Item) => boolean): Item[] {
  return items.filter((each, at) => items.findIndex((other) => isSame(each, other)) === at);
}

/** Returns the items that are not among the `unwanted` ones. */
export function exclude<Item>(items: readonly Item[], unwanted: readonly Item[]): Item[] {
  return items.filter((each) => !unwanted.includes(each));
}

export const listNames = (items: readonly HasName[]): string[] => items.map(({ name }) => name);

export function findByName<Item extends HasName>(items: readonly Item[], wanted: string | undefined): Item | undefined {
  return items.find(({ name }) => name === wanted);
}

export const includesName = (items: readonly HasName[], wanted: string | undefined): boolean =>
  items.some(({ name }) => name === wanted);
