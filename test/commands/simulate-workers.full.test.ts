// `synod simulate --workers` produces the same runs, output and saved files with any number of threads.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { bundled } from "../support/bundled.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { synod } from "../support/started.ts";

const folder = temporaryFolder("simulate-workers", IN_REPOSITORY);

test("reports a reducer's exception the same way as a single thread", async () => {
  const faulty = await bundled(new URL("../fixtures/faulty.ts", import.meta.url), folder, [/^synod/]);
  const words = [faulty, "--set", "fault=throws", "--runs", "600", "--seed", "1"];
  const { code, stderr } = await synod("simulate", ...words, "--workers", "1", "--out", folder);
  expect(stderr).toContain("SYN010");
  expect(await synod("simulate", ...words, "--workers", "2", "--out", folder)).toMatchObject({ code, stderr });
});

// The worker has the slow second draw, which fails, while the command's thread goes on to the third, which throws.
test.each(["a step", "build"])("an exception in %s of a later draw does not hide a violation", async (place) => {
  const file = join(folder, `later-${place.length}.js`);
  writeFileSync(
    file,
    `import { always, defineModel, integer, transitionSystem, violation } from "synod";
const parameters = { n: integer({ about: "a number", default: 0, min: 0, max: 20 }) };
const DRAWN = Array.from({ length: 20 }, (_, at) => at + 1);
const [FIRST, SECOND] = [20, 17];
const configurations = [{ name: "drawn", about: "any number", runs: 4, draw: { n: DRAWN } }];
function build({ n }) {
  const isLater = ![0, 1, FIRST, SECOND].includes(n);
  const next = ({ count }) => {
    if (n === SECOND) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    if (isLater) throw new Error("a later draw");
    return count < 5 ? { count: count + 1 } : undefined;
  };
  if (isLater && ${place === "build"}) throw new Error("a later draw");
  const system = transitionSystem({ initial: { count: 0 }, actions: [{ name: "add", reads: ["count"], next }] });
  const small = always("small", ({ count }) => (n === SECOND && count > 3 ? violation("big") : undefined));
  return { system, properties: [small] };
}
export default defineModel({ name: "later", about: "counts", parameters, configurations, build });`,
  );
  for (const workers of ["1", "2"]) {
    const words = [`${file}/drawn`, "--seed", "1", "--shrink-time", "0", "--workers", workers, "--out", folder];
    expect(await synod("simulate", ...words)).toMatchObject({ code: 1, stdout: expect.stringContaining("✗ small") });
  }
});
