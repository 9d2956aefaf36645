// `synod check --watch` watches the modules that `load` reads.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { root } from "../../commands/started.ts";
import { projectsIn } from "../../commands/watched-project.ts";
import { temporaryFolder } from "../../folder.ts";

const watchProject = projectsIn(temporaryFolder("watch-services"));

test.each(["module", "commonjs"])("follows the files that `load` bundles in a %s project", async (type) => {
  const starter = (name: string) => readFileSync(join(root, "starter/services", name), "utf8");
  const files = { "models.ts": starter("tickets.ts"), "flows.ts": starter("flows.ts"), "shop.ts": starter("shop.ts") };
  const { write, nextRound } = watchProject(type, "ts", files);
  expect(await nextRound()).toContain("✗ a-seat-for-each-ticket");
  write("shop.ts", starter("shop.ts").replace("left > 0", "left > 0 && body.order === 0"));
  expect(await nextRound()).toContain("✓ tickets  held");
});
