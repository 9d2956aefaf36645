// Loaded code must make exactly the calls that it makes on the promises of Node.js.
import { execFile } from "node:child_process";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";

const CASES = 2_000;
const folder = temporaryFolder("native");

test("random programs have the same open calls as on native promises", async () => {
  const script = join(import.meta.dirname, "beside-native.ts");
  const options = ["--conditions=synod-source", "--import", "tsx"];
  const { stdout } = await promisify(execFile)(process.execPath, [...options, script, `${CASES}`, folder]);
  const counts = JSON.parse(stdout);
  expect(counts.events).toBeGreaterThan(3 * CASES);
  expect(counts.overtaking).toBeGreaterThan(CASES / 4);
  const kinds = ["catch", "chain", "combinator", "finally", "function", "generator", "loop", "thenable", "timeout"];
  for (const kind of [...kinds, "timer"]) expect(counts[kind], kind).toBeGreaterThan(CASES / 20);
});
