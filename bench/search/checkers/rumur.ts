/**
 * Rumur, a Murphi model checker that generates C. It runs on one thread with its default exact state set. Its range
 * checks cannot be disabled.
 *
 * Each model has arrays of ranges, one rule per action and no scalarsets. Two-phase commit uses invariants, and Paxos
 * uses assertions, which are faster there.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../../lib/failure.ts";
import { PEERS } from "../../lib/root.ts";
import { GCC, output, RUMUR } from "../../lib/tools.ts";
import { type Checker, type Counts, definitions } from "./checker.ts";

// Deadlock detection is off because it would flag states in which every process has finished.
const GENERATE = ["--threads", "1", "--deadlock-detection", "off"];
// These are the flags that rumur's manual recommends. With -O2 it takes nearly twice as long.
const COMPILE = ["-std=c11", "-O3", "-march=native", "-mcx16"];

export const rumur: Checker = {
  name: "rumur",
  about: `\`rumur ${GENERATE.join(" ")}\`, \`gcc ${COMPILE.join(" ")}\`: exact, breadth-first, one thread, with assertions or invariants`,
  needs: [RUMUR, GCC],
  prepare: ({ model, size }, folder) => {
    const murphi = output("gcc", ["-E", "-P", "-x", "c", ...definitions(size), join(PEERS, `${model}.m`)], folder);
    writeFileSync(join(folder, "model.m"), murphi);
    output("rumur", [...GENERATE, "--output", "checker.c", "model.m"], folder);
    output("gcc", [...COMPILE, "-o", "checker", "checker.c", "-lpthread"], folder);
    return { program: join(folder, "checker"), args: [] };
  },
  countsIn: (printed) => rumurCounts(printed),
};

export function rumurCounts(printed: string): Counts {
  if (!printed.includes("No error found.")) throw new BenchFailure("rumur did not print `No error found.`");
  const found = /^\s*(\d+) states, (\d+) rules fired in /m.exec(printed.slice(printed.indexOf("State Space Explored")));
  if (found === null) throw new BenchFailure("rumur printed no counts");
  return { distinct: Number(found[1]), generated: Number(found[2]) + 1 };
}
