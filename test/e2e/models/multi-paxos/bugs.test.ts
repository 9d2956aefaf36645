// Each seeded bug violates the expected property with a shortest counterexample, and harmless variants pass.

import { check } from "synod";
import { expect, test } from "vitest";
import { type Bug, type BugName, bugs } from "../../../../models/multi-paxos/bugs/bugs.ts";
import type { Client } from "../../../../models/multi-paxos/client.ts";
import { baseConfigurations } from "../../../../models/multi-paxos/configurations/basic.ts";
import type { AnyServer } from "../../../../models/multi-paxos/every-layer.ts";
import { multiPaxos } from "../../../../models/multi-paxos/index.ts";
import type { Options } from "../../../../models/multi-paxos/parameters.ts";
import { clientsIn, serversIn } from "../../../../models/multi-paxos/protocol.ts";
import { isFull } from "../../../full.ts";
import { optionsWith } from "./words.ts";

/** The length of the shortest counterexample for each bug. */
const lengths = {
  "exec-on-accept": 1,
  "quorum-minus-one": 1,
  "nack-counts": 4,
  "skip-prepare": 5,
  "epochs-without-owners": 10,
  "prepare-quorum-minus-one": 5,
  "promise-reports-nothing": 7,
  "ignore-promised-values": 6,
  "promise-not-recorded": 7,
  "accept-no-guard": 7,
  "adopt-only-chosen": 6,
  "commit-own-value": 9,
  "lose-promise": 8,
  "lose-log": 8,
  "restart-same-epoch": 3,
  "learner-no-dedupe": 7,
  "learner-last-only": 6,
  "exec-skips-gap": 4,
  "window-ignored": 2,
  "reply-before-exec": 4,
  "votes-as-chosen": 7,
  "noop-overwrites": 7,
  "no-noop": 6,
  "gap-invents-request": 6,
  "leader-last-id": 1,
  "leader-fifo-drop": 1,
  "leader-next-number": 6,
  "no-client-resend": 2,
  "no-retransmission": 1,
  "resend-to-same-server": 2,
  "prune-nondeterministic": 7,
  "window-by-count": 10,
  "cache-evict-early": 10,
  "reply-to-wrong-id": 4,
  "client-reuses-request-id": 9,
  "votes-for-nobody-promised": 5,
  "last-id-starves": 10,
  "adopt-lowest": 10,
  "adopt-any": 10,
  "single-ballot-var": 11,
  "accept-no-bump": 17,
  "count-messages-not-senders": 5,
  "count-promises-not-senders": 4,
  "stale-epoch-ack": 11,
  "stale-promise": 16,
  "learn-by-value": 5,
  "windowed-prepare-gap": 10,
  "promise-binds-first-slot": 10,
  "promise-omits-base": 9,
  "leader-ignores-base": 9,
  "vote-below-base": 6,
  "truncate-before-snapshot-durable": 6,
  "gc-off-by-one": 4,
  "gc-deletes-unexecuted": 9,
  "gc-keeps-one": 0,
  "snapshot-no-cache": 10,
  "install-goes-back": 16,
  amnesia: 8,
  "recovering-answers": 3,
  "recover-read-one": 10,
  "recover-no-promise": 12,
  "recover-no-votes": 12,
  "vectors-on-promises-only": 18,
  "stale-memory": 13,
  "recover-waits-for-itself": 1,
  "leads-again": 14,
  "members-count-at-once": 11,
  "pipeline-beyond-alpha": 13,
  "joins-unprepared": 5,
  "joins-in-memory": 8,
  "retired-leader-forgets": 15,
} satisfies Partial<Record<BugName, number>>;

const all = Object.entries<Bug>(bugs);

test.each(all)("%s replaces exactly one function", (name, { breaks, misleads, configuration }) => {
  const { set } = baseConfigurations[configuration] as { readonly set: Partial<Options> };
  const sound = breaks ? serversIn(optionsWith(set), [], []) : clientsIn(optionsWith(set), []);
  const replaced = Object.keys(breaks?.(sound as AnyServer) ?? misleads?.(sound as Client) ?? {});
  expect(replaced, name).toHaveLength(1);
  expect(sound).toHaveProperty(replaced);
});

/** The default run only checks the bugs that are found quickly. The full suite checks all of them. */
const today = Object.entries(lengths).filter(([, length]) => isFull || length < 2);

test.each(today)("%s is caught after %i steps", async (name, length) => {
  const { asExpected, expected, properties } = await check(multiPaxos.configured(name));
  expect(asExpected).toBe(true);
  const caught = properties.find((property) => property.name === expected);
  expect(caught?.counterexample?.steps).toHaveLength(length);
});

const isSmall = ({ configuration }: Bug) => !("full" in baseConfigurations[configuration]);

const harmless = all.filter(([, bug]) => bug.violates === null && isSmall(bug));

test.runIf(isFull).each(harmless)("%s is harmless", async (name) => {
  expect(await check(multiPaxos.configured(name))).toMatchObject({ verdict: "held" });
});

test.runIf(isFull).each([
  ["broadcasting votes is unsafe when servers can be replaced", "destroyed-broadcast", 12],
  ["with five servers, a quorum may not know what a destroyed server sent", "destroyed-five-quorum", 18],
])("%s", async (_, name, length) => {
  const { asExpected, properties } = await check(multiPaxos.configured(name));
  expect(asExpected).toBe(true);
  expect(properties.find((property) => property.name === "agreement")?.counterexample?.steps).toHaveLength(length);
});

test("every bug has an expected counterexample length", () => {
  const harmful = all.filter(([, { violates }]) => violates !== null);
  expect(Object.keys(lengths)).toEqual(harmful.map(([name]) => name));
});

/** Describes the requests that are still unanswered when no more steps are possible. */
async function leftWaiting(set: Parameters<typeof multiPaxos>[0]): Promise<string | undefined> {
  const { properties, ...model } = multiPaxos(set);
  const name = "every-request-can-be-answered";
  const result = await check({ ...model, properties: properties.filter((property) => property.name === name) });
  return /in the last of them (.*)\)/.exec(result.properties[0]?.counterexample?.evidence.message ?? "")?.[1];
}

test.runIf(isFull)("an overtaken request starves if the leader only remembers each client's last request", async () => {
  const { set } = baseConfigurations["two-outstanding"];
  expect(await leftWaiting({ ...set, bug: "leader-last-id" })).toBe("client 0 waits for the reply to request 1");
  expect(await leftWaiting(set)).toBeUndefined();
});

test.runIf(isFull)("requests after a gap starve if no leader fills the gap", async () => {
  const { set } = baseConfigurations["client-order-election"];
  const result = await check({
    ...multiPaxos({ ...set, bug: "no-noop" }),
    expect: { violates: "every-request-can-be-answered" },
  });
  const starved = result.properties.find(({ name }) => name === "every-request-can-be-answered");
  expect(starved?.counterexample?.steps).toHaveLength(6);
});
