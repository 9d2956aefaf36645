/** Files of properties for `--with`, and projects that use them. */
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { IN_REPOSITORY, temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const parent = temporaryFolder("with", IN_REPOSITORY);
export const fixture = (name: string) =>
  `export * from ${JSON.stringify(join(import.meta.dirname, "../../../fixtures", name))};`;

export const IMPORTS = 'import { always, alwaysEach, leadsTo, sometimes, violation } from "synod";\n';
export const invariant = (name: string, isBad: string) =>
  `always("${name}", ({ nodes }) => (${isBad} ? violation("${name} fails") : undefined))`;
const IS_ACTIVE = '({ phase }) => phase === "waiting" || phase === "holding"';
/** With the seeded bug, it fails as soon as the second request arrives: two steps before mutual exclusion does. */
export const EARLY = `always("one-grant", ({ nodes, network }) =>
  network.ofType("grant").length + nodes.client.filter(({ phase }) => phase === "holding").length > 1
    ? violation("two grants") : undefined)`;
export const WRONG = invariant("one-at-a-time", `nodes.client.filter(${IS_ACTIVE}).length > 1`);

let projects = 0;

/** Creates a project with the lock model and these files, and returns a function that runs a command in it. */
export function projectWith(files: Readonly<Record<string, string>>, models: unknown = "./lock.ts") {
  const folder = join(parent, String(projects++));
  mkdirSync(join(folder, "node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/synod"));
  const all = { "lock.ts": fixture("lock.ts"), "package.json": JSON.stringify({ synod: { models } }) };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), IMPORTS + text);
  const synod = (line: string, ...more: string[]) =>
    run(folder, [...line.split(" "), ...more], { env: { COLUMNS: "200" } });
  return Object.assign(synod, { folder });
}

export const replayIn = (text: string) => /synod (replay \S+\.json.*)/.exec(text)?.[1] ?? "no command";
