/** A cache whose entries expire. */
import type { Draft } from "synod";
import { defineProcess } from "./process.ts";

/** The state of a cache, as seen by properties. */
export interface CacheState<V> {
  /** The entries, oldest first. */
  readonly entries: readonly { readonly key: string; readonly value: V }[];
}

/** Defines a cache. All entries have the same time to live, so they expire in the order in which they were set. */
export function defineCache<V>() {
  type Self = Draft<CacheState<V>>;
  const without = (self: Self, key: string) => self.entries.filter((entry) => entry.key !== key);
  return defineProcess({
    name: "cache",
    initial: (): CacheState<V> => ({ entries: [] }),
    on: {
      /** Returns the cached value, or null on a miss. */
      get(self: Self, { key }: { key: string }): V | null {
        return (self.entries.find((entry) => entry.key === key)?.value ?? null) as V | null;
      },
      set(self: Self, { key, value }: { key: string; value: V }): void {
        self.entries = [...without(self, key), { key, value } as Self["entries"][number]];
      },
      delete(self: Self, { key }: { key: string }): void {
        self.entries = without(self, key);
      },
    },
    optional: ["get", "set", "delete", "expiry"],
    timers: {
      expiry: {
        enabled: ({ entries }: CacheState<V>) => entries.length > 0,
        run: (self: Self) => void self.entries.shift(),
      },
    },
  });
}
