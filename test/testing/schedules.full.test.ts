// Many runs of `schedules` raise no false alarm.
import * as fc from "fast-check";
import { schedules } from "synod";
import { test } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";

test("a correct model holds in all runs", async () => {
  await fc.assert(
    fc.property(schedules(basicPaxos()), ({ holds, failure }) => holds && failure === undefined),
    { seed: 1 },
  );
});
