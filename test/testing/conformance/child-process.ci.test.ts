// `conforms` with implementations in a child process.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { conforms, type Implementation } from "synod";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { conformsWithin } from "../../../src/testing/conformance/conforms.ts";
import { inPython } from "../../../starter/replication/implementation/glue.ts";
import { log } from "../../../starter/replication/log.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { ballot, errorOf, FEW } from "./ballot.ts";

const folder = temporaryFolder("programs");
beforeAll(() => void vi.spyOn(process, "cwd").mockReturnValue(folder));
afterAll(() => void vi.restoreAllMocks());

const program = join(import.meta.dirname, "elector.fixture.mjs");
const elector = (...words: string[]): Implementation => ({
  role: "candidate",
  command: [process.execPath, program, ...words],
});

const script = (source: string): Implementation => ({ role: "candidate", command: [process.execPath, "-e", source] });
/** The correct program, after some code of the test's own. */
const electorAfter = (source: string) => script(`${source}; import(${JSON.stringify(program)})`);

test("a program gets sets and what it has saved", async () =>
  expect((await conforms(ballot(), elector(), FEW)).faults.restart).toBeGreaterThan(0));

test("the starter's Python program conforms", async () =>
  expect((await conforms(log.configured("large"), inPython, { runs: 20 })).comparedStates).toBe(true));

test("an exit is shrunk, and keeps the stderr of the failing run alone", async () => {
  const { message, departure } = await errorOf(elector("exits"));
  expect(message).toContain('step 4: the process exited with code 3; its last output was "Traceback: a stale vote"');
  expect(readFileSync(join(folder, departure.stderr ?? ""), "utf8")).toBe("Traceback: a stale vote\n");
});

test.each([
  ["chatters", 'printed "got a stale vote", which is not JSON'],
  ["misspells", "which has the field saved"],
])("a program that %s is told so", async (mistake, problem) =>
  expect((await errorOf(elector(mistake))).message).toContain(problem),
);

test("a program that hangs is killed, with what it has started", async () => {
  const { code, message } = await errorOf(elector("hangs"), ballot(), { stepTimeout: 2 });
  const [, ...pids] = /its last output was "processes (\d+) (\d+)"/.exec(message) ?? [];
  expect([code, pids.length]).toEqual(["SYN039", 2]);
  // An orphan that has been killed remains as a zombie until it is reaped.
  const isRunning = (pid: string) => {
    try {
      return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, "utf8"));
    } catch {
      return false;
    }
  };
  await vi.waitFor(() => expect(pids.filter(isRunning)).toEqual([]), 10_000);
});

test.each([[["synod-no-such-program"]], [[process.execPath, "no-such-file.js"]]])(
  "%j is no departure",
  async (command) => {
    const { code, message } = await errorOf({ role: "candidate", command });
    expect([code, message]).toEqual(["SYN006", expect.stringContaining(`cannot start ${command[0]}`)]);
  },
);

test("a banner is a set-up error", async () => {
  const { code, message } = await errorOf(electorAfter('console.log("ready")'));
  expect([code, message]).toEqual(["SYN006", expect.stringContaining('printed "ready", which is not JSON')]);
});

test("an answer without its line break is called that", async () => {
  const unfinished = script(`process.stdin.on("data", () => process.stdout.write('{"sent":[]}'))`);
  const { code, message } = await errorOf(unfinished, ballot(), { stepTimeout: 0.01 });
  expect([code, message]).toEqual(["SYN006", expect.stringContaining("without a line break")]);
});

test("the wait for the first answer ends before the test does", () =>
  expect(
    conformsWithin({ forRuns: 60, forWaiting: 0 }, ballot(), script("process.stdin.resume()"), FEW),
  ).rejects.toMatchObject({
    code: "SYN006",
    message: expect.stringContaining("the timeout of the test"),
    hint: expect.stringContaining("flush each answer"),
  }));

test("a crash at the start shows its reason", async () =>
  expect((await errorOf(script('throw new Error("no table")'))).message).toContain('it reported "Error: no table"'));

test.each([
  ['console.error("a race"); process.exitCode = 66', /exited with code 66 .*a race/s],
  ['process.kill(process.pid, "SIGKILL")', /was ended by SIGKILL/],
  [`console.log('{"sent":[{"to":"voter 0","message":{}}]}')`, /printed .* after its last answer/],
])("a program that ends with %s does not pass", async (ending, note) => {
  const program = electorAfter(`process.stdin.on("end", () => { ${ending} })`);
  await expect(conforms(ballot(), program, FEW)).rejects.toThrow(note);
});
