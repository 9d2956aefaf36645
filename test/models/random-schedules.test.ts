// Property-tests the models at sizes that no search can finish. SYNOD_FULL makes many more runs.
import fc from "fast-check";
import { type Checkable, type Event, simulate } from "synod";
import { schedules } from "synod/fast-check";
import { describe, expect, test } from "vitest";
import { models } from "../../models/index.ts";
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { isFull } from "../full.ts";

const seed = 1;
const numRuns = isFull ? 3000 : 3;

interface Subject {
  readonly name: string;
  readonly build: (bug: string) => Checkable;
  readonly faults: readonly Event["kind"][];
  /** The properties that express each guarantee, and a seeded bug that they must catch. */
  readonly guarantees: readonly (readonly [guarantee: string, bug: string, properties: readonly string[]])[];
  readonly isFullOnly?: boolean;
}

const faults = ["timeout", "restart", "lose", "duplicate"] as const;

const ofTheLog: Subject["guarantees"] = [
  ["agreement", "reports-nothing", ["agreement"]],
  ["integrity", "half-is-enough", ["votes-only-for-requests", "learns-only-chosen"]],
  ["in-order execution", "executes-over-a-gap", ["executes-in-order", "executes-only-chosen"]],
  ["exactly-once replies", "forgets-replies", ["exactly-once", "keeps-replies", "clients-get-their-replies"]],
  // No seeded bug of this model truncates too much, but this one also loses the votes for a chosen value.
  ["GC safety", "votes-not-on-disk", ["chosen-is-recoverable", "truncates-behind-snapshot"]],
];

const subjects: readonly Subject[] = [
  {
    name: "multi-paxos",
    build: (bug) => multiPaxos.configured("large", { bug }),
    faults: [...faults, "destroy"],
    guarantees: [
      ["agreement", "skip-prepare", ["agreement"]],
      ["integrity", "exec-on-accept", ["votes-only-for-requests", "learns-only-chosen", "never-learns-otherwise"]],
      ["in-order execution", "exec-skips-gap", ["executes-in-order"]],
      ["exactly-once replies", "learner-last-only", ["exactly-once", "clients-get-their-replies"]],
      ["GC safety", "gc-deletes-unexecuted", ["chosen-is-recoverable", "truncates-behind-snapshot"]],
    ],
    isFullOnly: true,
  },
  {
    name: "replicated-log",
    build: (bug) => replicatedLog.configured("large", { bug }),
    faults,
    guarantees: ofTheLog,
  },
  {
    name: "replicated-log with a lost disk",
    build: (bug) => replicatedLog.configured("large", { extension: "all", bug }),
    faults: [...faults, "destroy"],
    guarantees: ofTheLog,
    isFullOnly: true,
  },
];

function labelOf(event: Event): string {
  if (event.kind === "deliver" && event.message.type === "reply") return "reply";
  return event.kind === "act" && event.action.endsWith("snapshot") ? "snapshot" : event.kind;
}

const selected = subjects.filter(({ isFullOnly }) => isFull || !isFullOnly);

describe.each(selected)("$name, with five servers and three clients", (subject) => {
  const { build, faults, guarantees } = subject;

  test("keeps its guarantees on random schedules", () => {
    const model = build("none");
    expect(model.parameters).toMatchObject({ servers: 5, clients: 3 });
    const required = guarantees.flatMap(([, , properties]) => properties);
    expect(model.properties.map(({ name }) => name)).toEqual(expect.arrayContaining(required));
    fc.assert(
      fc.property(schedules(model), ({ holds }) => holds),
      { seed, numRuns },
    );
  });

  test("has a run with a reply, a snapshot and every kind of fault", () => {
    const wanted = ["reply", "snapshot", ...faults];
    const isTrivial = (labels: readonly string[]) => !wanted.every((label) => labels.includes(label));
    const allAreTrivial = fc.property(schedules(build("none")), ({ events }) => isTrivial(events.map(labelOf)));
    const { failed, errorInstance } = fc.check(allAreTrivial, { seed, numRuns: 1000, endOnFailure: true });
    expect(failed).toBe(true);
    expect(String(errorInstance)).toContain("returning false");
  });

  test.each(guarantees)("the properties for %s catch %s", (_, bug, names) => {
    const model = build(bug);
    const properties = model.properties.filter(({ name }) => names.includes(name));
    const allHold = fc.property(schedules({ ...model, properties }), ({ holds }) => holds);
    const { counterexample } = fc.check(allHold, { seed, numRuns: 1000, endOnFailure: true });
    expect(names).toContain(counterexample?.[0].failure?.property);
  });
});

const large = models.flatMap((model) =>
  model.configurations
    .filter(({ simulateOnly }) => simulateOnly)
    .map(({ name }) => [model.modelName, name, model] as const),
);

test.runIf(isFull).each(large)("a default simulation of %s/%s passes and is not vacuous", async (_, name, model) => {
  const { verdict, inconclusive } = await simulate(model.configured(name), { seed });
  expect({ verdict, inconclusive }).toEqual({ verdict: "no-failure", inconclusive: undefined });
});
