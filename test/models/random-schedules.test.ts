// Property-tests the models at sizes that no search can finish. SYNOD_FULL makes many more runs.
import fc from "fast-check";
import { type Checkable, type Event, over, simulate } from "synod";
import { schedules } from "synod/fast-check";
import {
  chosenIsRecoverable,
  type RecoverabilityView,
  type TruncationView,
  truncatesBehindSnapshot,
} from "synod/properties";
import { describe, expect, test } from "vitest";
import { models } from "../../models/index.ts";
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import type { Options } from "../../models/replicated-log/configurations.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { type LogState, viewOf } from "../../models/replicated-log/view.ts";

const isFull = process.env.SYNOD_FULL !== undefined;
const seed = 1;
const numRuns = isFull ? 3000 : 40;

/** `replicated-log` has no properties for GC safety, so this adds those from the catalogue. */
function withGcSafety(model: Checkable): Checkable {
  const logView = viewOf(model.parameters as Options);
  const gcView = (state: LogState): RecoverabilityView & TruncationView => {
    const view = logView(state);
    const replicas = view.acceptors.map(({ name, votes, base, executed }) => {
      // A server truncates its log in the step in which it takes the snapshot.
      return { name, votes, base, executed, position: base, slots: votes.map(({ slot }) => slot), isRecovering: false };
    });
    return { replicas, quorum: view.quorum, chosen: view.chosen };
  };
  const added = over<LogState, ReturnType<typeof gcView>>(gcView, [chosenIsRecoverable, truncatesBehindSnapshot]);
  return { ...model, properties: [...model.properties, ...added] };
}

interface Subject {
  readonly name: string;
  readonly build: (bug: string) => Checkable;
  readonly faults: readonly Event["kind"][];
  /** The properties that express each guarantee, and a seeded bug that they must catch. */
  readonly guarantees: readonly (readonly [guarantee: string, bug: string, properties: readonly string[]])[];
}

const faults = ["timeout", "restart", "lose", "duplicate"] as const;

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
  },
  {
    name: "replicated-log",
    build: (bug) => withGcSafety(replicatedLog.configured("large", { bug })),
    faults,
    guarantees: [
      ["agreement", "reports-nothing", ["agreement"]],
      ["integrity", "half-is-enough", ["votes-only-for-requests", "learns-only-chosen", "once-chosen-always-chosen"]],
      ["in-order execution", "executes-over-a-gap", ["executes-only-chosen", "state-follows-from-log"]],
      [
        "exactly-once replies",
        "forgets-replies",
        ["state-follows-from-log", "keeps-replies", "clients-get-their-replies"],
      ],
      // No seeded bug of this model truncates too much, but this one also loses the votes for a chosen value.
      ["GC safety", "votes-not-on-disk", ["chosen-is-recoverable", "truncates-behind-snapshot"]],
    ],
  },
  {
    // Once votes can be destroyed, their history does not determine the log. The properties for exactly-once replies
    // and GC safety need that history.
    name: "replicated-log with a lost disk",
    build: (bug) => replicatedLog.configured("large", { extension: "all", bug }),
    faults: [...faults, "destroy"],
    guarantees: [
      ["agreement", "reports-nothing", ["agreement"]],
      ["integrity", "half-is-enough", ["votes-only-for-requests", "learns-only-chosen"]],
      ["in-order execution", "executes-over-a-gap", ["executes-only-chosen", "equal-logs-equal-states"]],
    ],
  },
];

function labelOf(event: Event): string {
  if (event.kind === "deliver" && event.message.type === "reply") return "reply";
  return event.kind === "act" && event.action.endsWith("snapshot") ? "snapshot" : event.kind;
}

describe.each(subjects)("$name, with five servers and three clients", ({ build, faults, guarantees }) => {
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
    const { failed, errorInstance } = fc.check(allAreTrivial, { seed, numRuns, endOnFailure: true });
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
