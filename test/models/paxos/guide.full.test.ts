// Runs every command of docs/protocols/paxos.md in a project from `init --paxos`, and compares the output.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "../../support/installed.ts";
import { run } from "../../support/run-cli.ts";
import { expectAsShown } from "../../support/walkthrough.ts";

const page = join(import.meta.dirname, "../../../docs/protocols/paxos.md");
const folder = installedIn(temporaryFolder("paxos-page", IN_REPOSITORY), "my-paxos");

/** Other tests check the whole job of such a project, so a part of it shows that the command works. */
function programOf(command: string) {
  return programOfNpx(command.replace(/check paxos$/, "check paxos/burst").replace("--time 1m", "--runs 40"));
}

function replaceInFile(file: string, text: string, replacement: string): void {
  const path = join(folder, file);
  const source = readFileSync(path, "utf8");
  expect(source).toContain(text);
  writeFileSync(path, source.replace(text, replacement));
}

/** Makes the leader detect a duplicate by the number that it last proposed for the client. */
function applyRuleOfLecture(): void {
  const start = "export interface Leading {";
  replaceInFile("paxos/state.ts", start, `${start}\n  last?: Record<Address, number>;`);
  replaceInFile(
    "paxos/leader.ts",
    "if (slotOf(self, self.leadership, client, number) !== undefined) return;",
    `if (number <= (self.leadership.last?.[client] ?? 0)) return;
  self.leadership.last = { ...self.leadership.last, [client]: number };`,
  );
}

test("the page's commands work, and the lecture's rule fails only if requests can be reordered", async () => {
  expect(await run(folder, ["init", "--paxos"])).toMatchObject({ code: 0 });
  await expectAsShown(page, { folder, programOf });
  applyRuleOfLecture();
  const { stdout, code } = await run(folder, ["check", "paxos/burst"]);
  expect(code).toBe(1);
  expect(stdout).toContain("✗ termination  paxos/burst  violated by a run that ends after 12 steps");
  expect(stdout).toMatch(/client 0 → server 0 +request number 3, command a3 +voted slot 0/);
  expect(stdout).toContain("client 0 has no reply to request a1");
  expect(typeErrorsIn(folder, { module: "nodenext" }, ["paxos"])).toBe("");
  expect(await run(folder, ["check", "paxos/burst", "--set", "outstanding=1"])).toMatchObject({ code: 0 });
});
