/** A cache of strings in the user's cache directory, which all threads and processes share. */
import { hash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { tryOrUndefined } from "./try-or-undefined.ts";

/** A thread that finds more entries empties the cache, which is cheaper than tracking their use. */
const MAX_ENTRIES = 4000;
const MAX_LENGTH = 500_000;

let folder: string | undefined;

/** Returns the cache's directory, or "" if anybody else could write to it, since its entries run as code. */
function openFolder(): string {
  const path = join(process.env.XDG_CACHE_HOME || join(homedir(), ".cache"), "synod", "compiled");
  mkdirSync(path, { recursive: true, mode: 0o700 });
  const { uid, mode } = statSync(path);
  // Windows has neither user IDs nor modes, and its home directories are private.
  if (process.getuid && (uid !== process.getuid() || mode & 0o077)) return "";
  const names = readdirSync(path);
  if (names.length > MAX_ENTRIES) for (const name of names) rmSync(join(path, name), { force: true });
  return path;
}

/** Returns what `compute` returns, which must depend only on `key`. A cache that cannot be used is ignored. */
export function getOrStore(key: string, compute: () => string): string {
  folder ??= tryOrUndefined(openFolder) ?? "";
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
