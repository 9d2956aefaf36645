// The HTML report shows only the failing model's own changes, even if the project has other uncommitted models.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { gitProject } from "../../support/git-project.ts";
import { root } from "../../support/started.ts";
import { executablePath, Screen } from "./browser.ts";

const readStarter = (name: string) => readFileSync(join(root, "starter/protocols", name), "utf8");
const formatManifest = (...models: string[]) => JSON.stringify({ type: "module", synod: { models } });

const UNRELATED = `import { defineModel, transitionSystem } from "synod";
const unrelatedSystem = transitionSystem({ initial: { n: 0 }, actions: [] });
export const unrelated = defineModel({
  name: "unrelated",
  about: "another model",
  parameters: {},
  build: () => ({ system: unrelatedSystem, properties: [] }),
});
`;

test.skipIf(executablePath === undefined)("the cause shows the changed line, and none of another model", async () => {
  const lock = readStarter("lock.ts");
  const project = gitProject({
    "package.json": formatManifest("./lock.ts"),
    "lock.ts": lock,
    "mutual-exclusion.ts": readStarter("mutual-exclusion.ts"),
  });
  project.commit();
  project.write({
    "package.json": formatManifest("./lock.ts", "./unrelated.ts"),
    "lock.ts": lock.replace("isFree = self.holder === null", "isFree = true"),
    "unrelated.ts": UNRELATED,
  });
  await project.synod(["check", "lock", "--set", "clients=2"]);
  const screen = await Screen.start();
  onTestFinished(() => screen.close());
  const { page } = await screen.visit(
    pathToFileURL(join(project.folder, "reports/traces/lock.mutual-exclusion.html")).href,
  );
  await page.locator("section.cause").waitFor();
  const shown = await page.locator(".right").innerText();
  expect(shown).toContain("const isFree = true;");
  expect(shown).not.toContain("unrelated");
});
