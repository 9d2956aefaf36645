// `synod follow` writes one HTML page per log, each with its own verdict.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("pages", IN_REPOSITORY);

test("logs with the same name get separate pages, and an abandoned log shows no verdict", async () => {
  writeFileSync(
    join(folder, "commit.log.ts"),
    `import { defineLog } from "synod";
import { twoPhaseCommit } from "synod/models/two-phase-commit";
export default defineLog({ model: () => twoPhaseCommit({ rms: 3 }), tells: ({ step }) => step && { event: { action: step } } });
`,
  );
  for (const [name, step] of Object.entries({ good: "RMPrepare", bad: "TMCommit", silent: undefined })) {
    mkdirSync(join(folder, name));
    writeFileSync(join(folder, name, "trace.ndjson"), `${JSON.stringify({ step })}\n`);
  }
  const logs = ["good", "bad", "silent"].map((name) => `${name}/trace.ndjson`);
  expect(await run(folder, ["follow", "commit.log.ts", ...logs])).toMatchObject({ code: 1 });
  const pages = readdirSync(join(folder, "reports/logs")).map((name) => {
    const page = readFileSync(join(folder, "reports/logs", name), "utf8");
    return [name, /"verdict":"(\w+)"/.exec(page)?.[1]];
  });
  expect(pages).toEqual([
    ["bad.trace.ndjson.html", "violated"],
    ["good.trace.ndjson.html", "holds"],
    ["silent.trace.ndjson.html", "unknown"],
  ]);
});
