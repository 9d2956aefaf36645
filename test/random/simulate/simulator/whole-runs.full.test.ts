// Bugs that show only at the end of a long simulated run.
import { always, endsOnlyWhen, simulate, violation } from "synod";
import { expect, test } from "vitest";
import { seeds } from "../../../support/seeds.ts";
import { backupIn, type Stream, stream } from "../stream.ts";

const unless = (isFine: boolean) => (isFine ? undefined : violation("broken"));
const positive = () => always<Stream>("positive", (state) => unless(backupIn(state).last >= 0));
const ends = (isDone: (state: Stream) => boolean) => endsOnlyWhen("done", isDone);

test("the end of a run is found beyond the simulator's first limit, and beyond its fault-free phase", async () => {
  for (const options of [
    { entries: 1500, at: 1490 },
    { entries: 900, at: 890, isTimed: true },
  ])
    expect((await simulate(stream({ ...options, bug: "stall" }, ends), { seed: 1 })).verdict).toBe("violated");
});

test("a bug that ends only some runs early is found, although the longest run is a healthy one", async () => {
  for (const seed of seeds(3)) {
    const options = { bug: "abort", runs: 2 } as const;
    expect((await simulate(stream(options, ends), { seed })).failures).toMatchObject([{ run: 1 }]);
    expect((await simulate(stream(options, positive), { seed })).warnings.join()).toContain("snapshto");
  }
});
