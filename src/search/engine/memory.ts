/**
 * Finds out how much memory a search may use, and allocates the typed arrays that grow with a search. It tracks the
 * largest of them, so that the memory limit (limits.ts) can allow for its next resize.
 */
import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";

/** Returns the bytes available to this process: the machine's memory, or the limit of its container or batch job. */
export function getAvailableMemory(): number {
  cgroupLimit ??= readCgroupMemoryLimit();
  // Outside a container, this returns either 0 or an impossibly large number.
  const containerLimit = process.constrainedMemory() || Number.POSITIVE_INFINITY;
  return Math.min(containerLimit, cgroupLimit, totalmem());
}

let cgroupLimit: number | undefined;

/** For cgroup v2 and v1: the line of /proc/self/cgroup that names the group, and the location of its limit. */
const CGROUP_HIERARCHIES = [
  { line: /^0::(.*)$/m, mount: "sys/fs/cgroup", file: "memory.max" },
  { line: /^\d+:(?:\w+,)*memory(?:,\w+)*:(.*)$/m, mount: "sys/fs/cgroup/memory", file: "memory.limit_in_bytes" },
];

/**
 * Returns the lowest memory limit among the cgroups that contain this process, reading the files under `root`. Node
 * checks only the innermost cgroup, but Slurm sets a job's limit higher up the hierarchy.
 */
export function readCgroupMemoryLimit(root = "/"): number {
  const memberships = readFileOrEmpty(join(root, "proc/self/cgroup"));
  const files = CGROUP_HIERARCHIES.flatMap(({ line, mount, file }) => {
    const groups = line.exec(memberships)?.[1]?.split("/") ?? [];
    return groups.map((_, at) => join(root, mount, ...groups.slice(0, at + 1), file));
  });
  // If there is no limit, the file contains "max" in v2, and an impossibly large number in v1.
  return Math.min(...files.map((path) => Number.parseInt(readFileOrEmpty(path), 10) || Number.POSITIVE_INFINITY));
}

const readFileOrEmpty = (path: string): string => tryOrUndefined(() => readFileSync(path, "utf8")) ?? "";

let collect: (() => void) | undefined;

/** Frees the unreachable memory of this thread, such as the arrays of a search that has been dropped. */
export function collectGarbage(): void {
  if (collect === undefined) {
    // V8 offers the function only to a context that is created while this flag is set.
    setFlagsFromString("--expose-gc");
    collect = runInNewContext("gc") as () => void;
    if (globalThis.gc === undefined) setFlagsFromString("--no-expose-gc");
  }
  collect();
  // Arrays are freed in the background, and only the next collection waits for that.
  collect();
}

/** Returns a longer copy of an array, padded with zeros. */
export function growArray(array: Int32Array, length: number): Int32Array<ArrayBuffer> {
  const longer = new Int32Array(length);
  longer.set(array);
  // Pages are committed only when written, so the next resize will cost just the size of the copy.
  recordNextGrowth(longer, longer.byteLength);
  return longer;
}

/** Allocates an empty hash table, and records that it will double in size when it fills up. */
export function allocateHashTable(length: number): Int32Array<ArrayBuffer> {
  const table = new Int32Array(length);
  recordNextGrowth(table, 2 * table.byteLength);
  return table;
}

/** The array whose next resize will need the most memory. Small arrays are not tracked. */
let largest: { readonly array: WeakRef<Int32Array>; readonly bytes: number } | undefined;
const MIN_TRACKED_BYTES = 1 << 20;

function recordNextGrowth(array: Int32Array, bytes: number): void {
  if (bytes >= MIN_TRACKED_BYTES && bytes >= getLargestGrowth()) largest = { array: new WeakRef(array), bytes };
}

/** Returns the most memory, in bytes, that resizing any one of this thread's arrays could add. */
export function getLargestGrowth(): number {
  return largest?.array.deref() === undefined ? 0 : largest.bytes;
}
