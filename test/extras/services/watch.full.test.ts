// `synod check --watch` watches the modules that `load` reads.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { projectsIn } from "../../commands/entry/watched-project.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { root } from "../../support/started.ts";

const watchProject = projectsIn(temporaryFolder("watch-services"));

const RACE = /const left = .*?\n {2}\}/s;
const TRANSACTION = `await db.transaction(async (tx) => {
    const left = await tx.countLeft({ lock: true });
    if (left === 0) return;
    await tx.setLeft(left - 1);
    await tx.addTicket(body.order);
  });`;

test.each(["module", "commonjs"])("follows the files that `load` bundles in a %s project", async (type) => {
  const starter = (name: string) => readFileSync(join(root, "starter/services", name), "utf8");
  const files = { "models.ts": starter("tickets.ts"), "flows.ts": starter("flows.ts"), "shop.ts": starter("shop.ts") };
  const { write, nextRound } = watchProject(type, "ts", files);
  expect(await nextRound()).toContain("✗ a-seat-for-each-ticket");
  write("shop.ts", starter("shop.ts").replace(RACE, TRANSACTION));
  expect(await nextRound()).toContain("✓ tickets  no violation");
});
