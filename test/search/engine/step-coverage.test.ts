// The coverage of steps by phase that a search reports must match an enumeration of every step in every state.

import { type Checkable, canonicalText, check } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { raft } from "../../../models/raft/index.ts";
import { findPhase, formatPhase, getEventType } from "../../../src/search/engine/event-attributes.ts";
import { listEnabledSteps, roleOf, type Value } from "../../support/steps.ts";

function seenByLooking({ system }: Checkable): string[] {
  const { components, groups, initial } = system;
  const states = new Map(initial.map((values) => [canonicalText(values), values]));
  const seen = new Set<string>();
  for (const values of states.values()) {
    for (const { after } of listEnabledSteps(system, values)) {
      const key = canonicalText(after);
      if (!states.has(key)) states.set(key, after);
    }
    for (const { event, action } of groups.flatMap(({ reads, expand }) => expand(reads.map((at) => values[at])))) {
      if (action === null || event.kind === "action" || event.kind === "lose" || event.kind === "duplicate") continue;
      const local: Value = values[components.findIndex(({ name }) => name === event.node)];
      seen.add(`${formatPhase(roleOf(event.node), findPhase(local))}: ${getEventType(event)}`);
    }
  }
  return [...seen].sort();
}

test.each<[string, Checkable]>([
  ["primary-backup", primaryBackup({ backups: 1 })],
  ["basic-paxos", basicPaxos({ restarts: 1, epochs: 1 })],
  ["raft", raft({ terms: 1, timeouts: 1, restarts: 0 })],
])("reports the coverage of %s", async (_, model) => {
  const { covered = [], distinct } = await check(model);
  expect(distinct).toBeGreaterThan(10);
  expect(covered.map(({ sort, phase }) => `${phase}: ${sort}`).sort()).toEqual(seenByLooking(model));
});
