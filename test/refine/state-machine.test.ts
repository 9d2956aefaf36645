// The replicated log implements one state machine, and that property catches most of its seeded bugs.
import { join } from "node:path";
import { type Checkable, check, refines, simulate } from "synod";
import { type ReplicatedLogView, refinesStateMachine, replicatedLog, stateMachine } from "synod/models/replicated-log";
import { expect, test } from "vitest";
import { bugs } from "../../models/replicated-log/bugs.ts";
import { run } from "../run-cli.ts";
import { temporaryFolder } from "../folder.ts";
import { isFull } from "../full.ts";

const root = join(import.meta.dirname, "../..");
const out = temporaryFolder("state-machine");

const alone = (model: Checkable): Checkable => ({
  ...model,
  properties: model.properties.filter(({ name }) => name.startsWith("refines-state-machine")),
});

test.each(["explicit", "diagrams"] as const)("the refinement holds with the engine %s", async (engine) => {
  const result = await check(alone(replicatedLog.configured("state-machine")), { engine });
  expect(result).toMatchObject({ verdict: "held", distinct: 10_152, warnings: [] });
});

const small = ["reordering", "snapshots-restart", "sessions-retry"];
const large = [
  "members-loss",
  "served-pipelining",
  "restart",
  "gap",
  "snapshots",
  "too-many-sessions",
  "members",
  "served",
];

test.each(isFull ? [...small, ...large] : small)("the refinement holds in replicated-log/%s", async (name) => {
  expect(await check(alone(replicatedLog.configured(name, { refinement: true })))).toMatchObject({ verdict: "held" });
});

test.each([
  ["large", { clients: 2, outstanding: isFull ? 2 : 1 }],
  ["served-large", { diskLosses: 0, outstanding: isFull ? 2 : 1 }],
])("the refinement holds in random runs of replicated-log/%s", async (name, set) => {
  const model = alone(replicatedLog.configured(name, { ...set, refinement: true }));
  const { failures, witnesses } = await simulate(model, { seed: 1, runs: isFull ? 100 : 2 });
  expect(failures).toEqual([]);
  expect(witnesses).toMatchObject([{ name: "refines-state-machine-advances", run: expect.any(Number) }]);
});

test("a mapping that takes server 1 for the machine is wrong", async () => {
  const wrong = refines(
    "wrong",
    stateMachine({ servers: 3, clients: 1, requests: 1, outstanding: 1 }),
    ({ learners }: ReplicatedLogView) => ({
      executed: learners[1]?.application.split(" ").filter(Boolean) ?? [],
      copies: learners.map(({ application }) => application),
      replies: new Map(),
    }),
  );
  const { properties } = await check(replicatedLog.withProperties(wrong)());
  expect(properties.filter(({ status }) => status === "violated")).toMatchObject([{ name: "wrong" }]);
});

test("the machine executes no command before its client has sent it, and none twice", async () => {
  const system = stateMachine({ servers: 1, clients: 1, requests: 2, outstanding: 1 });
  // Nothing is executed (1 state), a1 is (2 copies, with or without its reply), or both are (3 copies, likewise).
  expect(await check({ name: "machine", parameters: {}, changed: {}, system, properties: [] })).toMatchObject({
    distinct: 1 + 2 * 2 + 3 * 2,
  });
});

test("too many outstanding requests are refused", () => {
  expect(() => replicatedLog.configured("large", { refinement: true })).toThrow("allows 4 outstanding requests");
});

test.runIf(isFull)("lost disks are refused because the mapping would blame the sound protocol", async () => {
  const unaware = replicatedLog.withProperties((values) => refinesStateMachine({ ...values, diskLosses: 0 }));
  expect(await check(alone(unaware.configured("recovery", { clients: 2 })))).toMatchObject({ verdict: "violated" });
});

const missed = ["forgets-replies", "discards-later-votes"];
/** These need a lost disk, with which the property is refused. */
const refused = ["recovers-from-one", "decides-without-own-vote", "leads-while-recovering"];

function exitCodeOf(bug: string): number {
  if (refused.includes(bug)) return 2;
  return missed.includes(bug) ? 0 : 1;
}

const exitCodes = Object.keys(bugs).map((bug) => [bug, exitCodeOf(bug)] as const);

const quick = ["half-is-enough", "executes-over-a-gap", "numbers-begin-again", "forgets-replies", "recovers-from-one"];

test.each(exitCodes.filter(([bug]) => isFull || quick.includes(bug)))(
  "for %s, the refinement alone exits with %i",
  async (bug, expected) => {
    const command = `check replicated-log/${bug} --set refinement=true --property refines-state-machine`;
    const { code, stdout, stderr } = await run(root, [...command.split(" "), "--workers", "1", "--out", out]);
    expect(code).toBe(expected);
    expect(stdout + stderr).toContain("refines-state-machine");
  },
);
