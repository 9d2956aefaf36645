import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";

/** Writes a program as one file, and returns its path: each process or thread would take long to load all sources. */
export async function bundled(program: URL, folder: string): Promise<string> {
  const input = fileURLToPath(program);
  const file = join(folder, `${basename(input, ".ts")}.mjs`);
  const all = await rolldown({ input, platform: "node", resolve: { conditionNames: ["synod-source"] } });
  await all.write({ file, codeSplitting: false });
  await all.close();
  return file;
}
