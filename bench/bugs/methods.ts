/** The commands that look for a bug. Each is timed from its start until it shows a counterexample. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../lib/failure.ts";
import type { Settings } from "../lib/main.ts";
import { type Command, run, synodCommand, VERDICT_CODES } from "../lib/process.ts";
import { ROOT } from "../lib/root.ts";
import { MISSED } from "./attempts.ts";

export interface Bug {
  readonly name: string;
  /** The file of the model, relative to bench/bugs/raft/ or to models/. */
  readonly file: string;
}

export interface Method {
  readonly title: string;
  /** Whether the method applies to the bug. An older checkout may lack its model. */
  knows(bug: Bug): boolean;
  /** Returns the CPU seconds until the bug is found, or `MISSED`. */
  secondsFor(bug: Bug, seed: number, limit: number): number | Promise<number>;
}

/** Creates a project with the models, in which `synod` is the given checkout. */
function projectIn(folder: string, checkout: string): string {
  if (!existsSync(join(checkout, "dist/cli.cjs"))) throw new BenchFailure(`${checkout} is not a built checkout`);
  const project = mkdtempSync(join(folder, "project-"));
  cpSync(join(import.meta.dirname, "raft"), project, { recursive: true });
  cpSync(join(checkout, "models/published"), join(project, "published"), { recursive: true });
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));
  // Without this file, the settings of the surrounding repository would apply.
  writeFileSync(join(project, "tsconfig.json"), "{}");
  mkdirSync(join(project, "node_modules"));
  symlinkSync(checkout, join(project, "node_modules/synod"));
  return project;
}

/** How Synod and the plain scheduler report a bug. */
const FOUND = /violated\s+(?:after|by)/;

function methodOf(title: string, project: string, commandFor: (bug: Bug, seed: number) => Command): Method {
  return {
    title,
    knows: ({ file }) => existsSync(join(project, file)),
    async secondsFor(bug, seed, limit) {
      // Synod would replay the failure that the previous command has saved.
      rmSync(join(project, "reports"), { recursive: true, force: true });
      const { program, args } = commandFor(bug, seed);
      // The small Raft takes the name of its bug from the environment.
      const command = { program: "env", args: ["-C", project, `BUG=${bug.name}`, program, ...args] };
      const { cost, end } = await run(command, project, { exitCodes: VERDICT_CODES, limit, until: FOUND });
      if (end === 1) throw new BenchFailure(`${title} failed on ${bug.name} without showing a counterexample`);
      return end === "matched" && cost.cpu <= limit ? cost.cpu : MISSED;
    },
  };
}

export const byPlainScheduler = ({ folder }: Settings): Method =>
  methodOf("plain", projectIn(folder, ROOT), (_, seed) => ({
    program: process.execPath,
    args: ["--import", "tsx", "plain-scheduler.ts", `${seed}`],
  }));

/** Returns the command of this checkout, and that of `--against`. */
export function bySynod(command: "check" | "simulate", { folder, against }: Settings): Method[] {
  // `--time` only lifts the default limit on runs. The seed of `check` is fixed.
  const optionsFor = (seed: number) =>
    command === "simulate" ? ["--seed", `${seed}`, "--shrink-time", "0", "--time", "24h"] : [];
  const methodIn = (checkout: string, title: string) =>
    methodOf(title, projectIn(folder, checkout), ({ file }, seed) =>
      synodCommand([command, `${file}/natural`, ...optionsFor(seed)], checkout),
    );
  return [methodIn(ROOT, command), ...(against === undefined ? [] : [methodIn(against, "other checkout")])];
}
