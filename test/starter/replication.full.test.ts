// The starter of `synod init --replication` holds, and each of its marked lines breaks the guarantee that it names.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { check, scenario, simulate } from "synod";
import { schedules } from "synod/fast-check";
import { describe, expect, test } from "vitest";
import { log } from "../../starter/replication/log.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { detailsOf } from "../support/run-details.ts";
import { copyWith, marks, STARTER, violatedIn } from "./marked-lines.ts";

const parent = temporaryFolder("replication", IN_REPOSITORY);

test("init writes it, and its check passes without a warning", async () => {
  const folder = temporaryFolder("replication-init", IN_REPOSITORY);
  expect((await run(folder, ["init", "--replication"])).stdout).toContain("replication/replica.ts");
  expect(readFileSync(join(folder, "replication/log.ts"), "utf8")).toBe(readFileSync(join(STARTER, "log.ts"), "utf8"));
  expect((await check(log.configured("crash"), { strict: true })).verdict).toBe("held");
  expect((await simulate(log.configured("large"), { seed: 1, runs: 100, strict: true })).verdict).toBe("no-failure");
});

test("it marks one line for each guarantee", () => {
  const all = ["agreement", "exactly-once", "gc-safety", "in-order-execution", "integrity"];
  expect(marks.map(({ guarantee }) => guarantee).sort()).toEqual(all);
});

describe.each(marks)("the line for $guarantee", ({ guarantee, file, text }) => {
  const broken = copyWith(parent, guarantee, file, text);

  test("breaks it in a search", async () => expect(await violatedIn(await broken, {})).toBe(guarantee));

  test("breaks it in random runs", async () => {
    const model = (await broken)();
    const { failures } = await simulate(model, { seed: 1, runs: 2_000 });
    expect(failures.length).toBeGreaterThan(0);
    const holds = fc.property(schedules(model), (each) => each.holds);
    expect((await detailsOf(holds, { seed: 1, numRuns: 2_000, endOnFailure: true })).failed).toBe(true);
  });
});

test("a client whose retry is not fair may never be answered", async () => {
  const text = readFileSync(join(STARTER, "client.ts"), "utf8").replace("retry: {", "retry: { fair: false,");
  const { properties } = await check((await copyWith(parent, "unfair", "client.ts", text))({ requests: 1 }));
  expect(properties.filter(({ status }) => status === "violated").map(({ name }) => name)).toEqual([
    "every-request-is-answered",
  ]);
});

test("a request that a new leader both adopts and receives has two slots, but is executed once", () => {
  const script = `
    client 0 -> leader 0   request
    leader 0 -> replica 0  propose
    client 0 retry
    client 0 -> leader 1   request
    leader 1 -> replica 0  prepare
    replica 0 -> leader 1  promise
    leader 1 -> replica 0  propose slot 0
    replica 0 -> leader 1  vote
    leader 1 -> replica 0  decide
    leader 1 -> replica 0  propose slot 1
    replica 0 -> leader 1  vote
    leader 1 -> replica 0  decide`;
  const { end } = scenario(log({ replicas: 1, requests: 1 }), script);
  const decided = new Map([0, 1].map((slot) => [slot, "client 0/1"]));
  expect(end).toMatchObject({ nodes: { replica: [{ decided, machine: { next: 2, count: 1 } }] } });
});
