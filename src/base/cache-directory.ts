/** Opens Synod's directories in the user's cache directory. Their files run as code, so they must be private. */
import { mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";
import { tryOrUndefined } from "./try-or-undefined.ts";

/** A cache with more entries is emptied, which is cheaper than tracking their use. */
const MAX_ENTRIES = 4000;

/** Returns the path of a cache, or undefined if it cannot be created or anybody else has access to it. */
export function openCacheDirectory(name: string): string | undefined {
  return tryOrUndefined(() => {
    const { XDG_CACHE_HOME: given = "" } = process.env;
    // The XDG specification says to ignore a relative path.
    const path = join(isAbsolute(given) ? given : join(homedir(), ".cache"), "synod", name);
    mkdirSync(path, { recursive: true, mode: 0o700 });
    const { uid, mode } = statSync(path);
    // Windows has neither user IDs nor modes, and its home directories are private.
    if (process.getuid && (uid !== process.getuid() || mode & 0o077)) return undefined;
    if (readdirSync(path, { recursive: true }).length > MAX_ENTRIES)
      for (const entry of readdirSync(path)) rmSync(join(path, entry), { recursive: true, force: true });
    return path;
  });
}
