// The pages say nothing false and are never stuck, even if the model is broken or has changed, or the server is gone.
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { root } from "../../support/started.ts";
import { executablePath, Screen } from "./browser.ts";
import { serveExplorer } from "./served.ts";

const folder = temporaryFolder("pages");
const lock = readFileSync(join(root, "starter/protocols/lock.ts"), "utf8");
const RELEASE = "self.holder = self.queue.shift() ?? null;";
const STEPS = 1500;

const FILES = {
  "package.json": '{ "type": "module" }',
  "lock.ts": lock,
  "broken.ts": lock.replace("isFree = self.holder === null", "isFree = true"),
  "forgetful.ts": lock.replace("self.queue.push(from);", "self.holder = from;"),
  "throwing.ts": lock.replace(RELEASE, `if (self.queue.length > 0) throw new Error("somebody waits");\n${RELEASE}`),
  "mine.ts": `import { always, violation } from "synod";
    export const idle = always("idle", ({ nodes }) => nodes.client[0].phase === "idle" ? undefined : violation("no"));`,
  // Its property sleeps, as a stand-in for a `recovers` property of a large model, and leaves a mark of each call.
  "slow.ts": `import { appendFileSync } from "node:fs";
    import { action, always, defineModel, transitionSystem } from "synod";
    const count = action({ name: "count", reads: ["n"], next: ({ n }) => ({ n: (n + 1) % ${STEPS} }) });
    const slow = always("slow", ({ n }) => {
      appendFileSync(${JSON.stringify(join(folder, "calls"))}, n < 0 ? "" : ".");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
    });
    const system = transitionSystem({ initial: { n: 0 }, actions: [count] });
    export default defineModel({ name: "slow", about: "", parameters: {}, build: () => ({ system, properties: [slow] }) });`,
};

const expectText = (page: Page, selector: string) =>
  expect.poll(async () => (await page.locator(selector).allInnerTexts()).join("\n"), { timeout: 8000 });
const expectSteps = (page: Page, steps: number) => expectText(page, ".how p").toMatch(new RegExp(`^${steps} step`));
const click = (page: Page, name: string) => page.getByRole("button", { name }).first().click();

/** Types a condition into the explorer, and presses one of its buttons. */
async function ask(page: Page, condition: string, button: "go" | "export as a property" = "go") {
  await page.locator(".ask input").fill(condition);
  await page.getByRole("button", { name: button, exact: true }).click();
}

describe.skipIf(executablePath === undefined)("the pages", () => {
  let screen: Screen;
  let broken: Awaited<ReturnType<typeof serveExplorer>>;

  beforeAll(async () => {
    mkdirSync(join(folder, "node_modules"));
    symlinkSync(root, join(folder, "node_modules/synod"));
    cpSync(join(root, "starter/protocols/mutual-exclusion.ts"), join(folder, "mutual-exclusion.ts"));
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);
    for (const name of ["broken", "forgetful", "throwing"])
      await run(folder, ["check", `${name}.ts`, "--set", "clients=2", "--reporter", "html", "--out", name]);
    screen = await Screen.start();
    broken = await serveExplorer(folder, ["broken.ts"]);
  });

  afterAll(async () => {
    await broken?.end();
    await screen?.close();
  });

  const visit = async (address: string, at = "") => (await screen.visit(address, { at })).page;
  const visitFile = (path: string) => visit(pathToFileURL(join(folder, path)).href);
  const explore = async (...words: readonly string[]) => {
    const server = await serveExplorer(folder, words);
    onTestFinished(server.end);
    return { ...server, page: await visit(server.address) };
  };

  test("the headline names a violation that the run has left behind", async () => {
    const page = await visit(broken.address);
    await expectText(page, ".breaks").toBe("no violation in the initial state (not checked: everybody-can-finish)");
    await ask(page, "mutual-exclusion");
    await expectSteps(page, 6);
    await click(page, "client 0 leave");
    await expectSteps(page, 7);
    await expectText(page, ".breaks").toMatch(/^step 6 violates mutual-exclusion: client 0/);
  });

  test("the headline names the violation of a saved property of whole runs", async () => {
    const { page } = await explore("forgetful/traces/lock.everybody-can-finish.json", "forgetful.ts");
    await expectText(page, "h1").toContain("✗ everybody-can-finish");
  });

  test("a property that was not checked is not counted as holding", async () => {
    const page = await visitFile("broken/traces/lock.mutual-exclusion.html");
    await expectText(page, "[aria-labelledby=rules] summary").toMatch(/^1 not checked · 0 of 1 /);
  });

  test.each([
    ["client 0.phse != idle", /^client 0\.phse has not appeared in .* Did you mean phase\?$/],
    ["client 0.phase = holding and server 0.holdr = none", /^server 0\.holdr has not .* Did you mean holder\?$/],
    ["client 0.phase = holdng", /^client 0\.phase has not been holdng in .* Did you mean holding\?$/],
  ])("going, exporting and searching all reject %s", async (condition, message) => {
    const page = await visit(broken.address);
    await ask(page, condition, "export as a property");
    await expectText(page, ".ask output").toMatch(message);
    await ask(page, "mutual-exclusion");
    await expectSteps(page, 6);
    await ask(page, condition);
    await expectText(page, ".ask output").toMatch(message);
    await page.locator(".finder input").fill(condition);
    await expectText(page, ".finder output").toMatch(message);
  });

  test("a condition reads a Map", async () => {
    const { address, end } = await serveExplorer(root, ["paxos", "--set", "quorum=1", "--max-states", "100"]);
    onTestFinished(end);
    const page = await visit(address);
    await ask(page, "server 0.chosen[0] = a1");
    await expectText(page, ".how p").toMatch(/^[1-9]/);
    await page.locator(".finder input").fill("server 0.chosen[0] = a1");
    await expectText(page, ".finder output").toBe("1 of 1 found");
  });

  test("the overview of a stopped search does not say that a witness never happens, and keeps its filter", async () => {
    const page = await visitFile("broken/check.html");
    await click(page, "default parameters");
    await expectText(page, ".points").toContain("everybody-had-it has not happened so far");
    await click(page, "failed");
    await page.reload();
    await expectText(page, "[aria-pressed=true]").toContain("failed");
  });

  test("a new export is not labelled as copied", async () => {
    const page = await visit(broken.address);
    await page.evaluate("navigator.clipboard.writeText = async () => {}; 0");
    await ask(page, "client 0.phase = holding", "export as a property");
    await page.getByRole("button", { name: "copy", exact: true }).click();
    await page.getByRole("button", { name: "copied" }).waitFor();
    await ask(page, "client 0.phase = done", "export as a property");
    await expectText(page, ".source").toContain('=== "done"');
    await expectText(page, ".source + .copy").toBe("copy");
  });

  test("a step and a download both say that the server has stopped", async () => {
    const { page, end } = await explore("lock.ts");
    await page.getByText("Searched the full state space").waitFor();
    await end();
    await click(page, "client 0 ask");
    await expectText(page, ".problem").toContain("synod explore has stopped");
    await page.getByText("Save the run up to this step").click();
    await page.getByRole("link", { name: "save as a trace" }).click();
    await expectText(page, ".keep .throws").toContain("synod explore has stopped");
  });

  test("a step that throws is shown with its error, beside the other steps", async () => {
    const { page, address } = await explore("throwing/traces/lock.nothing-throws.json", "throwing.ts");
    await expectText(page, "header").toMatch(/✗ nothing-throws.*somebody waits/s);
    const path = /"start":\[(.*?)\]/.exec(await page.content())?.[1]?.replaceAll(",", ".");
    writeFileSync(join(folder, "thrown.json"), await (await fetch(`${address}trace?path=${path}`)).text());
    expect((await run(folder, ["replay", "thrown.json", "throwing.ts"])).text).toContain("SYN010");
    await click(page, "undo step");
    await expectText(page, ".choices").toContain("throws: somebody waits");
    await expectText(page, ".extent").toMatch(/^The search ahead has stopped at an error: .*somebody waits/);
    await click(page, "undo step");
    await click(page, "undo step");
    await page.locator("#step-0").click();
    await expectText(page, ".choices").toContain("client 1 ask");
    await ask(page, "client 0.phase = done and client 1.phase = done");
    await expectSteps(page, 9);
  });

  test("the page answers while the search ahead evaluates a slow property", async () => {
    const { page } = await explore("slow.ts", "--max-states", "10");
    // The local search has found all states by then, and is computing their distances.
    await page.getByText("Searching ahead: 1,500 states so far.").waitFor();
    await click(page, "count");
    await expectSteps(page, 1);
    expect(readFileSync(join(folder, "calls")).length).toBeLessThan(STEPS);
  });

  test("an outdated link or trace leads to the steps that are still possible", async () => {
    const { page, address } = await explore("broken/traces/lock.mutual-exclusion.json", "lock.ts");
    await expectText(page, ".problem").toMatch(/^Step \d of this run is no longer possible/);
    await visit(address, "#run=0.0.0.7.1");
    await expectText(page, ".problem").toMatch(/^Step 3 of this run is no longer possible/);
    await expectSteps(page, 2);
    await page.locator(".choices button").first().click();
    await expectSteps(page, 3);
    await expectText(page, ".problem").toBe("");
  });

  test("Back and the undo button both return to the start, and a step keeps the focus near the steps", async () => {
    const page = await visit(broken.address);
    await click(page, "client 0 ask");
    await expectSteps(page, 1);
    expect(await page.evaluate("document.activeElement.ariaLabel")).toBe("Enabled steps");
    await page.evaluate("history.back()");
    await expectSteps(page, 0);
    await click(page, "client 1 ask");
    await click(page, "undo step 1");
    await expectSteps(page, 0);
  });

  test("a trace that was saved with more properties names their file", async () => {
    const { page, address } = await explore("lock.ts", "--with", "mine.ts");
    await page.getByText("Save the run up to this step").click();
    await expectText(page, ".keep code").toBe("npx synod replay lock.json lock.ts --with mine.ts");
    writeFileSync(join(folder, "lock.json"), await (await fetch(`${address}trace?path=0.0`)).text());
    expect((await run(folder, ["replay", "lock.json", "lock.ts"])).text).toContain("Add --with mine.ts");
  });
});
