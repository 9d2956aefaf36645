/**
 * A helper process for failures in tests (see report/test-failure.ts). It adds to a failure's explanation what a
 * command would add: the code that ran, and the change since a git revision that causes it. That work is asynchronous,
 * but fast-check prints a run synchronously, so the test starts this process and blocks until it exits.
 *
 * The failure arrives on stdin, and the result is written to file descriptor 3, both in V8's serialisation format.
 */

import { writeFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { setInterval } from "node:timers";
import { deserialize, serialize } from "node:v8";
import { OUT_OF_TIME, type TestFailure } from "../../../report/test-failure.ts";
import { DEFAULT_OUT } from "../cli/options.ts";
import { RevisionComparison } from "./comparison.ts";
import { UnfinishedComparisonError } from "./comparison-errors.ts";

const testProcess = process.ppid;
const { explanation, files, sites, trace }: TestFailure = deserialize(await buffer(process.stdin));
const outOfTime = new AbortController();
for (const signal of ["SIGTERM", "SIGINT"])
  process.on(signal, () => outOfTime.abort(new UnfinishedComparisonError(OUT_OF_TIME)));
// A test that is killed sends no signal.
setInterval(() => process.ppid !== testProcess && process.exit(), 100).unref();
const options = { against: undefined, with: [...(files.with ?? [])], out: DEFAULT_OUT };
const environment = { folder: process.cwd(), env: process.env, signal: outOfTime.signal, options };
const comparison = new RevisionComparison(environment, () => {});
const explained = await comparison.explain({ explanation }, { file: files.file, definedAt: () => sites }, trace);
await comparison.end();
// Standard output may contain whatever a preloaded module prints.
writeFileSync(3, serialize(explained));
