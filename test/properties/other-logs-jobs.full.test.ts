// The whole job of `logModel` passes protocols other than plain Raft.

import { simulate } from "synod";
import { expect, test } from "vitest";
import { passesIn } from "../support/passes.ts";
import { checkEdited } from "./logs/project.ts";
import stateTransfer from "./logs/vr-state-transfer.ts";

test.each(["vr.ts", "zab.ts", "chain.ts", "members.ts"])("%s passes", (model) => {
  const { status, stdout } = checkEdited(model);
  expect([status, passesIn(stdout)]).toEqual([0, { searched: 2, random: model === "members.ts" ? 3 : 2 }]);
});

test("the search of Mencius is too large, and says how to shrink it", () => {
  const stopped = checkEdited("mencius.ts/", [], "--max-memory", "300M");
  expect(stopped).toMatchObject({ status: 3, text: expect.stringContaining("shrink it with") });
});

test("the random runs of the job find the lost operation in the state transfer of Viewstamped Replication", () => {
  const found = checkEdited("vr-state-transfer.ts", [], "--shrink-time", "0", "--verbose");
  expect(found).toMatchObject({ status: 1, text: expect.stringMatching(/vr-state-transfer\/(drawn|long) +violated/) });
});

test("guided runs alone find that lost operation too", async () => {
  const { failures } = await simulate(stateTransfer.configured("drawn"), { seed: 1, strategy: "guided" });
  expect(failures).toMatchObject([{ strategy: "guided" }]);
});
