/** Derives plain objects from others. All functions keep the order of the keys. */

/** Returns an object with the same keys, and with each value transformed. */
export function mapValues<From, To>(
  object: Readonly<Record<string, From>>,
  transform: (value: From, key: string) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(object).map(([key, value]) => [key, transform(value, key)]));
}

export function filterKeys<Value>(
  object: Readonly<Record<string, Value>>,
  isKept: (key: string, value: Value) => boolean,
): Record<string, Value> {
  return Object.fromEntries(Object.entries(object).filter(([key, value]) => isKept(key, value)));
}

type Defined<Fields> = { [Key in keyof Fields]?: Exclude<Fields[Key], undefined> };

/** Drops the fields that are undefined, so that the optional fields of a result are absent instead. */
export function omitUndefined<Fields extends Record<string, unknown>>(fields: Fields): Defined<Fields> {
  return filterKeys(fields, (_, value) => value !== undefined) as Defined<Fields>;
}

export const hasKeys = (object: object): boolean => Object.keys(object).length > 0;
