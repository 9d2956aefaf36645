// Every report lists the warnings that a model has accepted, even after shards are merged.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const MODEL = join(import.meta.dirname, "../fixtures/accepted-warning.ts");
const REASON = "notices are optional";

describe.each([
  { command: "check", options: [], shard: "shard" },
  { command: "simulate", options: ["--seed", "1", "--runs", "1000"], shard: "simulate-shard" },
])("$command", ({ command, options, shard }) => {
  const folder = temporaryFolder("accepted");

  test("passes --strict in shards, and the merged reports give the reason", async () => {
    for (const part of ["1/2", "2/2"])
      expect(await run(folder, [command, MODEL, ...options, "--strict", "--shard", part])).toMatchObject({ code: 0 });
    const shards = [2, 1].map((part) => `reports/${shard}-${part}-of-2.json`);
    const merged = await run(folder, ["merge", ...shards, "--strict", "--reporter", "text,json,junit,github"]);
    expect(merged.code).toBe(0);
    expect(merged.stdout).toContain(`assumes: [unhandled-message: server: notice] ${REASON}`);
    expect(merged.text).not.toContain("::warning");
    for (const extension of ["json", "junit.xml", "summary.md"])
      expect(readFileSync(join(folder, `reports/${command}.${extension}`), "utf8")).toContain(REASON);
  });
});
