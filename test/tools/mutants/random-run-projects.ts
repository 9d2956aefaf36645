/** Projects whose mutants only random runs catch. */
import { temporaryFolder } from "../../support/folder.ts";
import { fixture, lineOf, projectIn } from "./project.ts";

export const parent = temporaryFolder("mutant-runs");
export const FENCING = fixture("fencing");
export const GUARD = "token < self.written";
export const DRAW = "draw: { clients: [2, 3, 4] },";
export const LONG = FENCING.replace("runs: 8", "runs: 100_000_000");

export function projectWith(text: string) {
  const line = `fencing.ts:${lineOf(text, GUARD)}`;
  return { ...projectIn(parent, { "fencing.ts": text }), line, unguarded: `--mutant ${line}#2` };
}

export const unwrapped = (text: string) => text.replaceAll(/\s+/g, " ");
