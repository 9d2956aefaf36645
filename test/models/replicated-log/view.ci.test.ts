// Invariants over the view can use the words of the protocol.
import { check, sometimes } from "synod";
import { type ReplicatedLogView, replicatedLog } from "synod/models/replicated-log";
import { expect, expectTypeOf, test } from "vitest";

test("every vote and decision has a slot", () => {
  type Entry = ReplicatedLogView["votes" | "proposals" | "chosen" | "decisions" | "log"][number];
  expectTypeOf<Entry["slot"]>().toEqualTypeOf<number>();
  expectTypeOf<ReplicatedLogView["chosen"][number]["epoch"]>().toEqualTypeOf<number>();
});

const isSecond = (item: { number: number; seq: number } | null) => item?.number === 2 && item.seq === 2;
const cachesIn = ({ learners }: ReplicatedLogView) => learners.flatMap(({ caches }) => caches);

test.each<[string, (view: ReplicatedLogView) => boolean]>([
  ["a request", ({ log, requestIn }) => log.some(({ value }) => isSecond(requestIn(value)))],
  ["a received reply", ({ clients }) => clients.some(({ returned }) => returned.some(isSecond))],
  ["a cached reply", (view) => cachesIn(view).some(({ replies }) => replies.some(isSecond))],
  ["a reply cache", (view) => cachesIn(view).some(({ acknowledged, floor }) => acknowledged === 1 && floor === 1)],
])("%s has both names for its number", async (_, isSeen) => {
  const model = replicatedLog.withProperties(sometimes("seen", isSeen));
  const { witnesses } = await check(model({ servers: 2, requests: 2 }));
  expect(witnesses.find(({ name }) => name === "seen")?.reached).toBe(true);
});
