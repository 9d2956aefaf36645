import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { rolldown } from "rolldown";

/**
 * Writes a program as one file of JavaScript, and returns its path: each process or thread would take long to load
 * TypeScript. The imports that are `external` stay.
 */
export async function bundled(program: URL, folder: string, external: RegExp[] = []): Promise<string> {
  const input = fileURLToPath(program);
  const file = join(folder, `${basename(input, ".ts")}.mjs`);
  const all = await rolldown({ input, external, platform: "node", resolve: { conditionNames: ["synod-source"] } });
  await all.write({ file, codeSplitting: false });
  await all.close();
  return file;
}
