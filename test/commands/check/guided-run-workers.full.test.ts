// The verdict and the trace of `synod check` do not depend on the number of threads that do guided runs.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { synod } from "../../support/started.ts";

const folder = temporaryFolder("hunt-threads", IN_REPOSITORY);

async function traceWith(workers: number, target: string): Promise<string> {
  const out = join(folder, `${workers}`);
  const { code, stdout } = await synod("check", target, "--workers", `${workers}`, "--reporter", "json", "--out", out);
  expect(code).toBe(1);
  const { trace, isShortest } = JSON.parse(stdout).models[0].properties.find((each: object) => "trace" in each);
  expect(isShortest).toBe(false);
  return readFileSync(trace, "utf8");
}

// Workers start only in a long check.
test.each(["lwt-serial-read", "zab-epoch-before-history"])("%s", async (name) => {
  const target = `models/published/${name}.ts/natural`;
  expect(await traceWith(3, target)).toBe(await traceWith(1, target));
});
