/** A project that installs the packed package. Each test file that imports this gets its own. */
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import { temporaryFolder } from "./folder.ts";
import { copyRepository } from "./repository.ts";

export const root = join(import.meta.dirname, "../..");

export const temp = temporaryFolder("package");

export const consumer = join(temp, "consumer");

export const QUIETLY = ["--prefer-offline", "--no-audit", "--no-fund"];

export async function run(command: string, args: readonly string[], cwd: string, env = process.env): Promise<string> {
  try {
    return (await promisify(execFile)(command, args, { cwd, env })).stdout;
  } catch (error) {
    const { stdout, stderr } = error as { stdout?: string; stderr?: string };
    throw new Error(`${command} ${args.join(" ")} failed\n${stdout ?? ""}${stderr ?? ""}`, { cause: error });
  }
}

export const node = (...args: string[]): Promise<string> => run(process.execPath, args, consumer);

const { version: ownVersion } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));

export const tarball = join(temp, `synod-${ownVersion}.tgz`);

export async function packAndInstall(): Promise<void> {
  mkdirSync(consumer);
  writeFileSync(join(consumer, "package.json"), JSON.stringify({ name: "consumer", private: true, type: "module" }));
  // `npm pack` builds first: see "prepare".
  await run("npm", ["pack", "--pack-destination", temp], copyRepository(join(temp, "source")));
  await run("npm", ["install", tarball, ...QUIETLY], consumer);
}

/** Links the consumer to the Vitest that is installed in `tools`, and type-checks a use of the matchers. */
export async function expectTypedMatchers(tools: string): Promise<void> {
  rmSync(join(consumer, "node_modules/vitest"), { force: true });
  symlinkSync(join(tools, "node_modules/vitest"), join(consumer, "node_modules/vitest"));
  writeFileSync(
    join(consumer, "consumer.test.ts"),
    `import { primaryBackup } from "synod/models/primary-backup";
import { agreement } from "synod/properties";
import "synod/vitest";
import { expect } from "vitest";

export const caught = () => expect(primaryBackup({ backups: 1 })).toViolate(agreement, { within: 6 });
// @ts-expect-error
export const counted = () => expect(primaryBackup({ backups: 1 })).toHaveStates("many");
`,
  );
  // Omit the DOM types and type-check the declarations of all packages. Vitest's declarations need Node's types.
  const platform = { lib: ["es2023"], types: [join(root, "node_modules/@types/node")] };
  const compilerOptions = { module: "nodenext", target: "es2023", strict: true, noEmit: true, ...platform };
  writeFileSync(join(consumer, "tsconfig.json"), JSON.stringify({ compilerOptions, files: ["consumer.test.ts"] }));
  expect(await node(join(root, "node_modules/typescript/bin/tsc"), "-p", ".")).toBe("");
}

/**
 * Returns the fast-check example from the package's docs, with a small configuration, which suffices to test an
 * installation. test/docs/fast-check-examples.full.test.ts runs it unchanged.
 */
export function testOfRuns(): string {
  const page = readFileSync(join(consumer, "node_modules/synod/docs/guides/testing.md"), "utf8");
  const example = page.split("```ts file=runs.test.ts\n")[1]?.split("```")[0] ?? "";
  return example.replace('"drawn"', '"duel"').replace("./paxos/model.js", "synod/models/paxos");
}
