/** Absolute paths, so that the benchmark can be started from any directory. */
import { join } from "node:path";

export const ROOT = join(import.meta.dirname, "../..");
export const PEERS = join(ROOT, "bench/search/peers");
export const REPORTS = join(ROOT, "reports");
