/** Checks the replicated log with its refinement of one state machine as the only property. */
import { join } from "node:path";
import { type Checkable, check, simulate } from "synod";
import { replicatedLog } from "synod/models/replicated-log";
import { expect } from "vitest";
import { stalls } from "../../models/replicated-log/spaces.ts";
import { run } from "../../support/run-cli.ts";

const root = join(import.meta.dirname, "../../..");

export const alone = (model: Checkable): Checkable => ({
  ...model,
  properties: model.properties.filter(({ name }) => name.startsWith("refines-state-machine")),
});

export async function expectToHoldIn(name: string): Promise<void> {
  const model = alone(replicatedLog.configured(name, { refinement: true }));
  expect(await check(model, { engine: "explicit" })).toMatchObject({ verdict: "held" });
}

export async function expectToHoldInRuns(name: string, set: object, runs: number): Promise<void> {
  const model = alone(replicatedLog.configured(name, { ...set, refinement: true }));
  const { failures, witnesses } = await simulate(model, { seed: 1, runs });
  expect(failures).toEqual([]);
  expect(witnesses).toMatchObject([{ name: "refines-state-machine-advances", run: expect.any(Number) }]);
}

/** The bugs that are quick to find. large-state-machine.full.test.ts tries the others. */
export const quickBugs = [
  "half-is-enough",
  "executes-over-a-gap",
  "numbers-begin-again",
  "forgets-replies",
  "recovers-from-one",
];

/** A refinement checks only safety, so it also misses every stall. */
const missed = ["forgets-replies", "discards-later-votes", ...stalls];

/** These need a lost disk, with which the property is refused. */
const refused = ["recovers-from-one", "decides-without-own-vote", "leads-while-recovering"];

function exitCodeOf(bug: string): number {
  if (refused.includes(bug)) return 2;
  return missed.includes(bug) ? 0 : 1;
}

export async function expectExitCode(bug: string, out: string): Promise<void> {
  const command = `check replicated-log/${bug} --set refinement=true --property refines-state-machine`;
  const { code, stdout, stderr } = await run(root, [...command.split(" "), "--workers", "1", "--out", out]);
  expect(code).toBe(exitCodeOf(bug));
  expect(stdout + stderr).toContain("refines-state-machine");
}
