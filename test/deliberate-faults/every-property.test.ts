// A property that has never failed could be `true`. Every shipped property must therefore be the expected violation of
// a configuration, be violated by a seeded bug that is listed here, or catch an edit in one of the tables.
import { check, type Model } from "synod";
import * as library from "synod/properties";
import { expect, test } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { models } from "../../models/index.ts";
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { lock } from "../../starter/protocols/lock.ts";
import { protocolFaults } from "./protocols.ts";
import { logFaults } from "./replicated-log.ts";
import { logExtensionFaults } from "./replicated-log-extensions.ts";

type Violation = readonly [property: string, bug: string, model: Model, configuration?: string];

/** Properties that a seeded bug violates besides its expected one. By default, a bug runs in its own configuration. */
const alsoViolated: readonly Violation[] = [
  ["validity", "proposes-anything", basicPaxos, "unanimous"],
  ["promises-never-go-back", "lose-promise", multiPaxos],
  ["once-chosen-always-chosen", "lose-log", multiPaxos],
  ["keeps-promises", "accept-no-guard", multiPaxos],
  ["proposals-are-safe", "skip-prepare", multiPaxos],
  ["later-proposals-carry-the-chosen", "skip-prepare", multiPaxos],
  ["logs-are-prefixes", "skip-prepare", multiPaxos],
  ["never-learns-otherwise", "leader-ignores-base", multiPaxos],
  ["promises-tell-all", "promise-not-recorded", multiPaxos],
  ["votes-were-proposed", "single-ballot-var", multiPaxos],
  ["proposes-where-prepared", "windowed-prepare-gap", multiPaxos],
  ["logs-only-grow", "install-goes-back", multiPaxos],
  ["acknowledged-requests-outlive-servers", "snapshot-no-cache", multiPaxos],
  ["votes-follow-the-chosen", "amnesia", multiPaxos],
  ["snapshots-follow-from-log", "snapshot-no-cache", multiPaxos],
  ["logs-are-bounded", "vote-below-base", multiPaxos],
  ["promises-report-their-base", "promise-omits-base", multiPaxos],
  ["a-minority-decides-nothing", "quorum-minus-one", multiPaxos, "five-servers-partition"],
];

test.runIf(process.env.SYNOD_FULL).for(alsoViolated)(
  "%s is violated by the seeded bug %s",
  async ([property, bug, model, configuration = bug]) => {
    const { properties } = await check({ ...model.configured(configuration, { bug }), expect: { violates: property } });
    expect(properties.find(({ name }) => name === property)?.status).toBe("violated");
  },
);

/** test/e2e/commands/replication-starter.test.ts violates each of these. */
const GUARANTEES = library.replicatedStateMachine().properties.map(({ name }) => name);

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
    ...protocolFaults.map(({ property }) => property),
    ...GUARANTEES,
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
