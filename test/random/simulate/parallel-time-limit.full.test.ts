// A time limit on several threads. This test depends on real timers.
import { pathToFileURL } from "node:url";
import { simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { bundled } from "../../support/bundled.ts";
import { temporaryFolder } from "../../support/folder.ts";

const member = await bundled(new URL("member.ts", import.meta.url), temporaryFolder("workers"));

test("the time limit stops all threads", async () => {
  const workers = { members: 2, entry: pathToFileURL(member), data: { diesAfter: 0 }, atOnce: true };
  const result = await simulate(basicPaxos(), { seed: 1, time: 2, workers });
  // Without a number of runs, only the time limit can end the simulation.
  expect(result.seconds).toBeGreaterThan(1.9);
});
