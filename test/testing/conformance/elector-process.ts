/** Runs `conforms` on a candidate in a child process. */
import { join } from "node:path";
import type { Implementation } from "synod";
import { temporaryFolder } from "../../support/folder.ts";

export const folder = temporaryFolder("programs");

export const program = join(import.meta.dirname, "elector.fixture.mjs");
export const elector = (...words: string[]): Implementation => ({
  role: "candidate",
  command: [process.execPath, program, ...words],
});
