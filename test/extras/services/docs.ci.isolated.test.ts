// Checks the bug and the fix that docs/extras/services.md shows for the service from `synod init --services`.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const root = join(import.meta.dirname, "../../..");
const page = readFileSync(join(root, "docs/extras/services.md"), "utf8");
const starter = join(root, "starter/services");
const shop = readFileSync(join(starter, "shop.ts"), "utf8");
const folder = temporaryFolder("docs", IN_REPOSITORY);

/** Returns the lines of the code block of the given kind that contains `text`. */
function blockWith(kind: string, text: string): string {
  const blocks = page.split(/^```/m).filter((block) => block.startsWith(`${kind}\n`) && block.includes(text));
  expect(blocks).toHaveLength(1);
  return (blocks[0] as string).slice(kind.length + 1);
}

/** Checks the starter with another shop.ts. */
async function checked(name: string, text: string, ...settings: string[]): Promise<string> {
  const project = join(folder, name);
  cpSync(starter, project, { recursive: true, filter: (path) => !path.endsWith(".test.ts") });
  writeFileSync(join(project, "shop.ts"), text);
  return (await run(project, ["check", "tickets.ts", ...settings])).stdout;
}

test("the service has the bug shown in the guide", async () => {
  const report = await checked("broken", shop);
  for (const part of blockWith("", "violated after 12 steps").split(/^ *…\n/m)) expect(report).toContain(part);
});

const start = shop.indexOf("  const left =");
const end = shop.indexOf("  await queue.delete");
const repaired = `${shop.slice(0, start)}${blockWith("ts", "lock: true")}${shop.slice(end)}`;

test("the guide's fix works, even with a crash", async () => {
  expect(await checked("repaired", repaired)).toContain("✓ tickets  no violation");
  expect(page).toContain("`--set crashes=1`");
  const report = await checked("crashing", repaired, "--set", "crashes=1");
  expect(report).toContain("✓ tickets  no violation  with crashes=1");
  expect(report).toContain("300,100 states\n");
});

test("the fix fails without the lock, and the first statement shows the transaction's isolation level", async () => {
  const story = await checked("unlocked", repaired.replace("{ lock: true }", ""));
  expect(story.match(/select table concerts, begin read committed/g)).toHaveLength(2);
  expect(story.match(/begin/g)).toHaveLength(2);
});
