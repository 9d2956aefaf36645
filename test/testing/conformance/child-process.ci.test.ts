// `conforms` with implementations in a child process.
import { conforms, type Implementation } from "synod";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { conformsWithin } from "../../../src/testing/conformance/conforms.ts";
import { ballot, errorOf, FEW } from "./ballot.ts";
import { elector, folder, program } from "./elector-process.ts";

beforeAll(() => void vi.spyOn(process, "cwd").mockReturnValue(folder));
afterAll(() => void vi.restoreAllMocks());

const script = (source: string): Implementation => ({ role: "candidate", command: [process.execPath, "-e", source] });
/** The correct program, after some code of the test's own. */
const electorAfter = (source: string) => script(`${source}; import(${JSON.stringify(program)})`);

test("a program gets sets and what it has saved", async () =>
  expect((await conforms(ballot(), elector(), FEW)).faults.restart).toBeGreaterThan(0));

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
