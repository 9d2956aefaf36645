// The HTML page of a failure is rendered from the replay in its result. It must match a replay of the trace file.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("pages");

const fixture = (name: string) => join(import.meta.dirname, "../../fixtures", name);

/** Returns the data of a page, except for how the run was found. */
function drawnOn(page: string) {
  const [, data = ""] = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(page) ?? [];
  const { notes: _, stages: __, ...picture } = JSON.parse(data).run;
  return picture;
}

test.each([
  ["a violation", "check", "lock.ts", ["--set", "bug=double-grant"]],
  ["an infinite run", "check", "key.ts", ["--set", "serves=last"]],
  ["a random run", "simulate", "lock.ts", ["--set", "bug=double-grant", "--seed", "1"]],
  ["an exception", "check", "broken.ts", []],
])("the page for %s matches a replay of its trace", async (_, command, file, options) => {
  const out = `${command}-${file}`;
  await run(folder, [command, fixture(file), ...options, "--verbose", "--out", out]);
  const traces = readdirSync(join(folder, out, "traces")).filter((name) => name.endsWith(".json"));
  expect(traces.length).toBeGreaterThan(0);
  for (const name of traces) {
    const path = join(out, "traces", name);
    // Only the run that is reported is drawn, so the original's page is that of its shrunk run.
    const shown = traces.find((each) => each === name.replace(".json", ".shrunk.json")) ?? name;
    const { stdout } = await run(folder, ["explain", join(out, "traces", shown), fixture(file), "--format", "html"]);
    expect(drawnOn(readFileSync(join(folder, path.replace(".json", ".html")), "utf8"))).toEqual(drawnOn(stdout));
  }
});
