// Checks how `progress` is stated: nothing may stand in for a missing step. The full suite has the real sizes.
import { scenario } from "synod";
import { expect, test } from "vitest";
import type { Options } from "../../../models/replicated-log/checking/parameters.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { choose, prepare } from "./phases.ts";

function expectOnlyTheBugToStall(bug: Options["bug"], set: Partial<Options>, steps: string): void {
  const violatedWith = (bug: Options["bug"]) =>
    scenario(replicatedLog({ progress: "all up", ...set, bug }), steps).violated;
  expect(violatedWith("none")).toEqual([]);
  expect(violatedWith(bug)).toEqual(["progress"]);
}

test("the network does not keep a request until there is a leader", () => {
  const steps = "server 2 timeout\nserver 2 -> server 0  prepare\nserver 2 crashes and restarts";
  expectOnlyTheBugToStall("never-resends", { timeouts: 1, restarts: 1 }, steps);
});

/** Server 1 has missed a slot that the others have executed. The reply is lost, and nobody leads. */
const leftBehind = `
  ${prepare(0, 2)}
  client 0 -> server 0  request
  ${choose(0, 0, 2)}
  server 0 -> server 1  learn
  server 1 crashes and restarts
  server 0 ↛ client 0  reply
  server 0 take a snapshot
  server 0 crashes and restarts`;

test.each(["never-prepares-again", "never-answers-again"] as const)("no further election makes up for %s", (bug) => {
  expectOnlyTheBugToStall(bug, { extension: "snapshots", restarts: 2, losses: 1 }, leftBehind);
});

test("no snapshot makes up for ignores-its-own-proposal", () => {
  const set = { servers: 2, requests: 9, outstanding: 9, ownVotes: "apart", window: 1, extension: "members" } as const;
  expectOnlyTheBugToStall("ignores-its-own-proposal", set, prepare(0, 1));
});

test("a leader that stays down cannot finish its proposal", () => {
  const steps = `${prepare(0, 1)}\nclient 0 -> server 0  request`;
  expect(scenario(replicatedLog({ progress: "all up", bug: "votes-once-per-slot" }), steps).violated).toEqual([]);
  expectOnlyTheBugToStall("votes-once-per-slot", { progress: "minority down" }, steps);
});

test("a minority cannot stay down if a replacement needs its answer", () => {
  expect(() => replicatedLog({ progress: "minority down", extension: "recovery" })).toThrow("needs diskLosses=0");
});
