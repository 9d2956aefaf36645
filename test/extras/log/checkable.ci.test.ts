// The model of a log compares all servers, and rejects options that would weaken the check.
import { type Always, check, violation } from "synod";
import { expect, test } from "vitest";
import { checkable, replicatedLog } from "../../../extras/log/index.ts";

const counter = replicatedLog({ initial: 0, commands: { add: (state) => ({ state: state + 1 }) } });
const calls = [["add"]] as const;

test("compares two servers while server 0 lags behind", () => {
  const { properties } = checkable(counter, { calls });
  const equalStates = properties.find(({ name }) => name === "equal-logs-equal-states") as Always<unknown>;
  const server = [
    { executed: 0, state: 0 },
    { executed: 1, state: 1 },
    { executed: 1, state: 2 },
  ];
  expect(equalStates.check({ nodes: { server } })?.message).toContain("have different states");
});

test("rejects a misspelled invariant and an empty list of calls", () => {
  expect(() => checkable(counter, { calls, hold: () => false } as never)).toThrow("unknown field hold");
  expect(() => checkable(counter, { calls: [] })).toThrow("at least one call");
});

test.each([async () => false, () => violation("wrong")])("`holds` must return true or false: %#", async (holds) => {
  await expect(check(checkable(counter, { calls, holds: holds as never }))).rejects.toMatchObject({ code: "SYN017" });
});

test("rejects a command that depends on the order of keys", async () => {
  const queue = replicatedLog({
    initial: { jobs: { a: 1, b: 2 } },
    commands: { first: ({ jobs }) => ({ reply: Object.keys(jobs)[0] }) },
  });
  await expect(check(checkable(queue, { calls: [["first"]] }))).rejects.toMatchObject({ code: "SYN013" });
});
