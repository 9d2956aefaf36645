/** Property-tests a replicated log at a size that no search can finish. */
import * as fc from "fast-check";
import type { Checkable, Event } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { detailsOf } from "../support/run-details.ts";

export const seed = 1;

export interface Subject {
  readonly name: string;
  readonly build: (bug: string) => Checkable;
  readonly faults: readonly Event["kind"][];
  /** The properties that express each guarantee, and a seeded bug that they must catch. */
  readonly guarantees: readonly (readonly [guarantee: string, bug: string, properties: readonly string[]])[];
}

export const faults = ["timeout", "restart", "lose", "duplicate"] as const;

export const ofTheLog: Subject["guarantees"] = [
  ["agreement", "reports-nothing", ["agreement"]],
  ["integrity", "half-is-enough", ["votes-only-for-requests", "learns-only-chosen"]],
  ["in-order execution", "executes-over-a-gap", ["executes-in-order", "executes-only-chosen"]],
  ["exactly-once replies", "forgets-replies", ["exactly-once", "keeps-replies", "clients-get-their-replies"]],
  // No seeded bug of this model truncates too much, but this one also loses the votes for a chosen value.
  ["GC safety", "votes-not-on-disk", ["chosen-is-recoverable", "truncates-behind-snapshot"]],
];

export const flagship: Subject = {
  name: "replicated-log",
  build: (bug) => replicatedLog.configured("large", { bug }),
  faults,
  guarantees: ofTheLog,
};

function labelOf(event: Event): string {
  if (event.kind === "deliver" && event.message.type === "reply") return "reply";
  return event.kind === "act" && event.action.endsWith("snapshot") ? "snapshot" : event.kind;
}

export function testRandomSchedules({ build, faults, guarantees }: Subject, numRuns: number): void {
  test("keeps its guarantees on random schedules", async () => {
    const model = build("none");
    expect(model.parameters).toMatchObject({ servers: 5, clients: 3 });
    const required = guarantees.flatMap(([, , properties]) => properties);
    expect(model.properties.map(({ name }) => name)).toEqual(expect.arrayContaining(required));
    await fc.assert(
      fc.property(schedules(model), ({ holds }) => holds),
      { seed, numRuns },
    );
  });

  test("has a run with a reply, a snapshot and every kind of fault", async () => {
    const wanted = ["reply", "snapshot", ...faults];
    const isTrivial = (labels: readonly string[]) => !wanted.every((label) => labels.includes(label));
    const runs = schedules({ ...build("none"), properties: [] });
    const allAreTrivial = fc.property(runs, ({ events }) => isTrivial(events.map(labelOf)));
    const { failed, errorInstance } = await detailsOf(allAreTrivial, { seed, numRuns: 1000, endOnFailure: true });
    expect(failed).toBe(true);
    expect(String(errorInstance)).toContain("returning false");
  });

  test.each(guarantees)("the properties for %s catch %s", async (_, bug, names) => {
    const model = build(bug);
    const properties = model.properties.filter(({ name }) => names.includes(name));
    const allHold = fc.property(schedules({ ...model, properties }), ({ holds }) => holds);
    const { counterexample } = await detailsOf(allHold, { seed, numRuns: 1000, endOnFailure: true });
    expect(names).toContain(counterexample?.[0].failure?.property);
  });
}
