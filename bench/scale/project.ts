/** The user's project in which a row runs, and the inputs that rows need. Preparing those is not timed. */
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { commitFiles, runIn } from "../lib/project.ts";
import { ROOT } from "../lib/root.ts";
import { output } from "../lib/tools.ts";

/** With threads, GNU time sees all of Vitest's memory. Synod is loaded as an installed package is, without Vite. */
const VITEST_SETTINGS =
  '{ include: ["vitest.ts"], pool: "threads", testTimeout: 0, server: { deps: { external: [/\\/dist\\//] } } }';

export function createProject(folder: string): string {
  const project = mkdtempSync(join(folder, "project-"));
  cpSync(join(import.meta.dirname, "project"), project, { recursive: true });
  writeFileSync(join(project, "package.json"), '{ "type": "module" }');
  writeFileSync(join(project, "tsconfig.json"), "{}");
  writeFileSync(join(project, "vitest.config.js"), `export default { test: ${VITEST_SETTINGS} };`);
  output("git", ["init", "--quiet"], project);
  commitFiles(project);
  mkdirSync(join(project, "node_modules"));
  symlinkSync(ROOT, join(project, "node_modules/synod"));
  return project;
}

/** Runs a check that fails, and copies its trace to `trace.json`. Other rows reuse the trace. */
export async function writeTrace(project: string, args: string): Promise<void> {
  const cached = join(project, "..", encodeURIComponent(args));
  if (!existsSync(cached)) {
    const { printed } = await runIn(project, `SYNOD_NO_SOURCE=1 synod check ${args}`, { exitCodes: [1] });
    cpSync(join(project, /reports\/traces\/\S+\.json/.exec(printed)?.[0] ?? ""), cached);
  }
  cpSync(cached, join(project, "trace.json"));
}

/** Saves regression tests whose bug is fixed. `setParameters` returns the further parameters of each. */
export async function saveFailures(project: string, count: number, setParameters = (_at: number) => ({})) {
  await writeTrace(project, "relay.ts --set bugAt=2");
  const trace = JSON.parse(readFileSync(join(project, "trace.json"), "utf8"));
  mkdirSync(join(project, "traces"));
  for (let at = 0; at < count; at++) {
    const parameters = { ...trace.parameters, bugAt: 0, ...setParameters(at) };
    writeFileSync(join(project, `traces/${at}.json`), JSON.stringify({ ...trace, parameters }));
  }
}

/** Commits `ring` without its bug, and then restores the bug. */
export function commitFixedRing(project: string): void {
  const path = join(project, "ring.ts");
  const text = readFileSync(path, "utf8");
  writeFileSync(path, text.replace("hop === bugAt ? -1 : hop", "hop"));
  commitFiles(project, "ring.ts");
  writeFileSync(path, text);
}

/** Runs every shard of a check that fails. */
export async function writeShards(project: string, count: number, check: string): Promise<void> {
  for (let shard = 1; shard <= count; shard++)
    await runIn(project, `SYNOD_NO_SOURCE=1 ${check} --shard ${shard}/${count}`, { exitCodes: [1] });
}

const deliver = (node: string, message: object, from?: string) => ({ kind: "deliver", node, from, message });

export const listRingEvents = (count: number) =>
  Array.from({ length: count }, (_, at) => deliver(`peer ${(at + 1) % 3}`, { hop: at + 1 }));

/** Returns seven events for each request. Without senders, two acknowledgements in flight match the same line. */
export const listRelayEvents = (count: number, senders: "known" | "unknown") =>
  Array.from({ length: count / 7 }, (_, at) => [
    { kind: "act", node: "client 0", action: "submit" },
    deliver("server 0", { type: "request", id: at + 1 }),
    ...["server 1", "server 2"].map((peer) => deliver(peer, { type: "append", at })),
    ...["server 1", "server 2"].map((peer) =>
      deliver("server 0", { type: "ack", length: at + 1 }, senders === "known" ? peer : undefined),
    ),
    deliver("client 0", { type: "reply", id: at + 1 }),
  ]).flat();

/** Writes the events to `all.log`, and those of each node to a file such as `peer-0.log`. */
export function writeLogs(project: string, events: readonly { readonly node: string }[]): void {
  for (const [name, some] of [["all", events] as const, ...Map.groupBy(events, ({ node }) => node.replace(" ", "-"))])
    writeFileSync(join(project, `${name}.log`), some.map((each) => `${JSON.stringify(each)}\n`).join(""));
}
