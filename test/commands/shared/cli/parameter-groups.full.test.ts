// How the commands show parameters that have groups, or that have an effect only together with others.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const folder = temporaryFolder("needs");
const FIXTURE = JSON.stringify(join(import.meta.dirname, "parameter-groups.fixture.ts"));

async function synod(line: string): Promise<string> {
  writeFileSync(join(folder, "link.ts"), `export { default } from ${FIXTURE};`);
  return (await run(folder, [...line.split(" "), "--no-color"])).stdout;
}

test.each([
  ["check link.ts --set losses=3", "losses", true],
  ["check link.ts/mistaken", "losses", true],
  ["simulate link.ts --draw losses=2,3 --runs 8", "losses", true],
  ["simulate link.ts --draw lossy=false,false --set losses=3 --runs 8", "losses", true],
  ["check link.ts --set losses=2", "losses", false],
  ["check link.ts/retry --set lossy=true", "retries", false],
  ["simulate link.ts/drawn --set lossy=false --runs 8", "losses", false],
])("%s omits %s, with a warning: %s", async (line, name, warns) => {
  const text = await synod(line);
  expect(text).toContain("limit=9");
  // The command for the skipped configurations repeats the options.
  expect(text.replace(/^ +synod .*$/m, "")).not.toContain(`${name}=`);
  expect(text.includes(`the parameter ${name} has no effect`)).toBe(warns);
});

test("a need that some draws meet is met", async () => {
  const text = await synod("simulate link.ts/drawn --set retries=true --runs 500");
  expect(text).toMatch(/retries=true.*losses=3,4/s);
  expect(text).not.toContain("no effect");
});

test("a search does not cover a value that has no effect in it, and unsearched properties are named", async () => {
  const text = await synod("check link.ts");
  expect(text).toMatch(/\na +not checked +yes\nb +not checked +yes\nc +not checked +yes\nd +not checked +yes\n/);
  expect(text).toContain("Only random runs cover: lossy=true; losses=2.\n");
});

test("a failure omits the parameter when it is found, replayed and shrunk, but JSON keeps it", async () => {
  const found = await synod("simulate link.ts/drawn --set limit=2 --runs 8");
  const trace = found.match(/reports\S+\.json/)?.[0];
  for (const text of [found, await synod(`replay link.ts ${trace}`), await synod(`shrink link.ts ${trace}`)])
    expect(text).toContain("with limit=2 lossy=false retries=false");
  expect(await synod(`check link.ts --near ${trace} --set limit=9`)).not.toContain("no effect");
  const json = await synod("simulate link.ts/drawn --set limit=2 --runs 8 --reporter json");
  expect(json).toContain('"losses": 3');
  expect(json).not.toContain('"needs"');
});

test("the list shows groups and needs", async () => {
  expect(await synod("list link.ts --verbose")).toMatch(/: sizes.*limit=9.*: faults.*losses=2.*needs lossy=true/s);
});
