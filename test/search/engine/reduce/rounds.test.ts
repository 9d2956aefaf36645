// A reduced search restarts when an assumption turns out to be false. Restarts must be few and early.

import { expect, test } from "vitest";
import { type ScriptState, staged } from "../scripts.ts";
import { roundsOf } from "./rounds.ts";

test("distinguishes asymmetric nodes of one role in a few short rounds", async () => {
  const x = Array.from({ length: 6 }, (_, at) => ({ ways: { "start go": "end" }, says: { end: [`y 0 hello${at}`] } }));
  const { system } = staged({ cast: { x, y: [{}] } });
  const rounds = await roundsOf<ScriptState>({ system, properties: [] });
  expect(rounds.length).toBeLessThanOrEqual(x.length);
  expect(Math.max(...rounds.slice(0, -1))).toBeLessThan(10);
});
