// `conforms` with child processes that hang, exit or print, and with the starter's Python program.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { conforms } from "synod";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { inPython } from "../../../starter/replication/implementation/glue.ts";
import { log } from "../../../starter/replication/log.ts";
import { ballot, errorOf } from "./ballot.ts";
import { elector, folder } from "./elector-process.ts";

beforeAll(() => void vi.spyOn(process, "cwd").mockReturnValue(folder));
afterAll(() => void vi.restoreAllMocks());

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
