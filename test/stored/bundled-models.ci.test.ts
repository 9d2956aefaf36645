// A change to a bundled model must not invalidate its saved traces. Each line of the fixtures is a trace that a release
// wrote: those of `replicated-log` are its planted bugs in 0.5.0, and those of `paxos` have too small a quorum.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("stored-traces");
const traces = ["replicated-log", "paxos"].flatMap((model) =>
  readFileSync(join(import.meta.dirname, `traces/${model}.jsonl`), "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line)),
);

test.each(traces)("the trace of $model by $tool still fails", async (trace) => {
  writeFileSync(join(folder, "trace.json"), JSON.stringify(trace));
  const { code, stdout, stderr } = await run(folder, ["replay", "trace.json", "--reporter", "json"]);
  expect({ code, stderr }).toEqual({ code: 1, stderr: "" });
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "violated", property: trace.property });
});
