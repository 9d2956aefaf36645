import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Copies the programs of a released commit into a directory, so that commands run there can refer to them. */
export function writeCommandFiles(programs: string, folder: string): void {
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }\n');
  for (const name of readdirSync(programs)) {
    const path = join(programs, name);
    const text = readFileSync(path, "utf8");
    // A reporter imports only types from Synod, which is not installed in that directory.
    const isReporter = text.includes("export default");
    writeFileSync(join(folder, name), isReporter ? text : `export * from ${JSON.stringify(path)};\n`);
  }
}
