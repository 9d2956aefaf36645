/** Writes the examples of docs/extras/replicated-log.md to a directory. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freeEndpoints } from "../../support/ports.ts";

export const page = readFileSync(join(import.meta.dirname, "../../../docs/extras/replicated-log.md"), "utf8");

export async function writeExamples(folder: string): Promise<void> {
  const endpoints = await freeEndpoints(4);
  for (const [, name = "", code = ""] of page.matchAll(/^```ts file=(\S+)\n(.*?)^```$/gms))
    writeFileSync(join(folder, name), code.replace(/\[.*740.*\]/, JSON.stringify(endpoints)));
}
