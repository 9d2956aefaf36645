/**
 * Yardsticks are reference workloads that run alongside Synod: an empty Node process for start-up time, and a fixed
 * workload for models that no other checker runs. A ratio to a yardstick tracks changes in Synod more reliably than an
 * absolute time.
 */
import { join } from "node:path";
import { ROOT } from "../../lib/root.ts";
import type { Checker } from "./checker.ts";

export const node: Checker = {
  name: "node",
  about: "`node -e 0`: Node's start-up cost",
  needs: [],
  prepare: () => ({ program: process.execPath, args: ["-e", "0"] }),
  countsIn: () => undefined,
};

export const yardstick: Checker = {
  name: "yardstick",
  about:
    "bench/search/yardstick-run.ts, a fixed number of insertions into a hash table, to calibrate for machine speed",
  needs: [],
  prepare: () => ({
    program: process.execPath,
    args: ["--import", "tsx", join(ROOT, "bench/search/yardstick-run.ts")],
  }),
  countsIn: () => undefined,
};
