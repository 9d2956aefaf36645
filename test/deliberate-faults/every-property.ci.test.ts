// A property that has never failed could be `true`. Every shipped property must therefore be the expected violation of
// a configuration, be violated by a seeded bug in also-violated.ts, or catch an edit in one of the tables.

import type { Model } from "synod";
import * as library from "synod/properties";
import { expect, test } from "vitest";
import { models } from "../../models/index.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { lock } from "../../starter/protocols/lock.ts";
import { breakingLemmas } from "../edits/paxos-bugs.ts";
import { edits } from "../edits/paxos-edits.ts";
import { alsoViolated } from "./also-violated.ts";
import { lectureFaults } from "./lecture.ts";
import { protocolFaults } from "./protocols.ts";
import { logFaults } from "./replicated-log.ts";
import { logExtensionFaults } from "./replicated-log-extensions.ts";

/** test/starter/replication.full.test.ts violates each of these. */
const GUARANTEES = library.replicatedStateMachine().properties.map(({ name }) => name);

/** No bundled model uses these. test/properties/ has states that violate them. */
const IN_UNIT_TESTS = [library.neverLearnsOtherwise.name, library.leadsAnEpochOnce.name];

test("every shipped property has a case in which it fails", () => {
  const shipped: readonly Model[] = [...models, lock];
  const inModels = shipped
    .filter((model) => model !== replicatedLog)
    .flatMap((model) => model.configurations.flatMap(({ name }) => model.configured(name).properties));
  const inLibrary = Object.values(library).filter((exported) => typeof exported === "object" && "kind" in exported);
  const names = [...inModels, ...inLibrary].filter(({ kind }) => kind !== "sometimes").map(({ name }) => name);
  const failing = new Set([
    ...shipped.flatMap(({ configurations }) => configurations.flatMap((each) => each.expect?.violates ?? [])),
    ...alsoViolated.map(([property]) => property),
    ...[...protocolFaults, ...lectureFaults].map(({ property }) => property),
    ...GUARANTEES,
    ...IN_UNIT_TESTS,
    ...Object.keys(breakingLemmas),
    ...edits.map(({ violates }) => violates),
  ]);
  expect(names).toEqual(expect.arrayContaining(["log-matching", "validity", "mutual-exclusion"]));
  expect([...new Set(names)].filter((name) => !failing.has(name))).toEqual([]);
});

test("every property of the replicated log is violated by some edit", () => {
  const own = replicatedLog.configurations.filter(({ set }) => !set?.facts);
  const all = own.flatMap(({ name }) => replicatedLog.configured(name).properties);
  const names = new Set(all.filter(({ kind }) => kind !== "sometimes").map(({ name }) => name));
  for (const { property } of [...logFaults, ...logExtensionFaults]) names.delete(property);
  expect([...names]).toEqual([]);
});
