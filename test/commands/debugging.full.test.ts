// Printing from a replay, the latest failure as a default, and what the commands say after a fix.
import { spawn } from "node:child_process";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { recordLatestFailure } from "../../src/modelling/trace/latest-failure.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { ended, start } from "../support/started.ts";

const parent = temporaryFolder("debugging");
const file = join(import.meta.dirname, "debugging.fixture.ts");
const TRACE = "reports/traces/printing.small.json";

beforeEach(() => {
  for (const method of ["log", "warn"] as const) vi.spyOn(console, method).mockReturnValue();
});
afterEach(() => void vi.restoreAllMocks());

async function failed(...settings: string[]) {
  const folder = mkdtempSync(join(parent, "project-"));
  const synod = (...args: string[]) => run(folder, args);
  expect(await synod("check", file, "--workers", "1", ...settings)).toMatchObject({ code: 1 });
  recordLatestFailure(folder, "reports", TRACE, { file });
  vi.clearAllMocks();
  return { folder, synod };
}

const printedIn = (text: string) => text.match(/<[^>]+>/g);
const UNTIL_LAST_HANDLER = ["<sees 0>", "<add 1 to 0>", "<sees 1>", "<add 1 to 1>"];

test("a replay shows each printed line once, even before an exception or in a step that is gone", async () => {
  const { synod } = await failed();
  expect(printedIn((await synod("replay")).text)).toEqual([...UNTIL_LAST_HANDLER, "<sees 2>"]);
  expect(printedIn((await synod("replay", "--set", "throws=true")).text)).toEqual(UNTIL_LAST_HANDLER);
  expect(printedIn((await synod("replay", "--set", "fixed=true")).text)).toEqual(UNTIL_LAST_HANDLER);
  expect(console.warn).not.toHaveBeenCalled();
});

test("a crash prints nothing of its other outcomes, and JSON stays free of output", async () => {
  const { synod } = await failed("--set", "crashes=true");
  const { stdout, stderr } = await synod("replay", "--reporter", "json");
  expect(stderr.match(/^step 2: .*/gm)).toEqual(["step 2: <restart 0 true>", "step 2: small: <sees 0>"]);
  expect(printedIn(stdout)).toBeNull();
});

test("a long output loses its middle", async () => {
  const { synod } = await failed();
  const { stderr } = await synod("replay", "--set", "floods=true", "--reporter", "json");
  expect(stderr.match(/^step 1: /gm)).toHaveLength(101);
  expect(stderr).toMatch(/402 more lines.*<line 499>/s);
});

test.each(["replay", "shrink", "explain"])("%s names the latest failure, or says that there is none", async (name) => {
  const { folder, synod } = await failed();
  expect((await synod(name)).text).toMatch(/^latest failure: reports.traces.printing.small.json .*wrong count/s);
  const none = { code: 2, stderr: expect.stringContaining("there is no latest failure") };
  expect(await synod(name, "--out", "other")).toMatchObject(none);
  rmSync(join(folder, TRACE));
  expect(await synod(name)).toMatchObject(none);
  writeFileSync(join(folder, "reports/latest-failure"), "null");
  expect((await synod(name)).stderr).toContain("SYN024");
});

test("a run that a fix has made impossible is an error only in the exit code and in JSON", async () => {
  const { synod } = await failed();
  const { code, text } = await synod("replay", "--set", "fixed=true");
  expect(code).toBe(2);
  expect(text).toMatch(/this run is no longer possible.*step 2.*synod check.*--bail/s);
  expect(text).not.toContain("SYN022");
  const { stdout } = await synod("replay", "--set", "fixed=true", "--reporter", "json");
  expect(JSON.parse(stdout)).toMatchObject({ exitCode: 2, error: { code: "SYN022" } });
});

test("shrink shows the shorter trace that it keeps", async () => {
  const { folder } = await failed();
  renameSync(join(folder, TRACE), join(folder, "long.json"));
  const leaping = [file, "--set", "leaps=true"];
  await run(folder, ["shrink", "long.json", ...leaping]);
  const { stdout } = await run(folder, ["shrink", "long.json", ...leaping], { signal: AbortSignal.abort("SIGINT") });
  expect(stdout).toContain("violated after 1 step, as shrunk earlier");
});

test("--debug refuses a step beyond the run, and Ctrl-C ends its wait for a debugger", async () => {
  const { folder, synod } = await failed();
  expect((await synod("replay", "--debug", "3")).stderr).toContain("the run ends after 2 steps");
  const child = start(["replay", join(folder, TRACE), file, "--debug", "2"], { NODE_OPTIONS: "--inspect-port=0" });
  child.stderr?.on("data", (chunk) => String(chunk).includes("To stop in") && child.kill("SIGINT"));
  expect((await ended(child)).stderr).toMatch(/Debugger listening.*step 2 \(counter 0: add\)/s);
  expect(child.signalCode).toBe("SIGINT");
});

/** A debugger that prints where it stops, and the count there. */
const DEBUGGER = `
  const socket = new WebSocket(process.argv[1]);
  const send = (method, params) => socket.send(JSON.stringify({ id: 1, method, params }));
  socket.onopen = () => ["Debugger.enable", "Runtime.runIfWaitingForDebugger"].forEach((method) => send(method));
  socket.onmessage = ({ data }) => {
    const { method, params, result } = JSON.parse(data);
    if (result?.result) console.log(String(result.result.value));
    if (method !== "Debugger.paused") return;
    const [{ functionName, callFrameId }] = params.callFrames;
    console.log(functionName);
    send("Debugger.evaluateOnCallFrame", { callFrameId, expression: "self.count" });
    send("Debugger.resume");
  };`;

test("--debug stops once, in the handler of the chosen step", async () => {
  const { folder } = await failed();
  const child = start(["replay", join(folder, TRACE), file, "--debug", "2"], { NODE_OPTIONS: "--inspect-port=0" });
  const replayed = ended(child);
  const url = await new Promise<string>((resolve) => {
    child.stderr?.on("data", (chunk) =>
      String(chunk)
        .match(/ws:\S+/)
        ?.forEach(resolve),
    );
  });
  const { stdout } = await ended(spawn(process.execPath, ["-e", DEBUGGER, url]));
  expect(stdout).toBe("add\n1\n");
  expect((await replayed).code).toBe(1);
});

test("--debug takes over the port of --inspect", async () => {
  const { folder } = await failed();
  const child = start(["replay", join(folder, TRACE), file, "--debug", "2"], { NODE_OPTIONS: "--inspect=0" });
  child.stderr?.on("data", (chunk) => String(chunk).includes("To stop in") && child.kill("SIGINT"));
  expect((await ended(child)).stderr).toContain("To stop in step 2");
});
