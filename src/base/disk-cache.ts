/** A cache of strings in the user's cache directory, which all threads and processes share. */
import { hash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { openCacheDirectory } from "./cache-directory.ts";
import { tryOrUndefined } from "./try-or-undefined.ts";

const MAX_LENGTH = 500_000;

/** It is "" if the cache cannot be used. */
let folder: string | undefined;

/** Returns what `compute` returns, which must depend only on `key`. A cache that cannot be used is ignored. */
export function getOrStore(key: string, compute: () => string): string {
  folder ??= openCacheDirectory("compiled") ?? "";
  if (folder === "") return compute();
  const name = hash("sha256", key);
  const path = join(folder, name);
  // An entry begins with a checksum, so one that is damaged, or still being written, counts as missing.
  const seal = (text: string) => hash("sha256", name + text) + text;
  const entry = tryOrUndefined(() => readFileSync(path, "utf8")) ?? "";
  const stored = entry.slice(name.length);
  if (entry === seal(stored)) return stored;
  const text = compute();
  if (text.length <= MAX_LENGTH) tryOrUndefined(() => writeFileSync(path, seal(text)));
  return text;
}
