// The only tests that depend on which runs a seed gives. They show that the runs are the same on every machine, and pin
// the figures that other tests mask. If you change the runs on purpose, update this file with `-u`, and say so in the
// changelog.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { deriveRunSeed, Random } from "../../../src/random/walk/random.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { settled } from "../../support/settled.ts";

const folder = temporaryFolder("exact-runs");

async function printed(fixture: string, options: string): Promise<string> {
  const source = join(import.meta.dirname, "../../fixtures", fixture);
  writeFileSync(join(folder, fixture), `export * from ${JSON.stringify(source)};\n`);
  const { text } = await run(folder, ["simulate", fixture, "--seed", "1", "--workers", "1", ...options.split(" ")]);
  return settled(text, folder);
}

test("a seed produces the same numbers on every machine", () => {
  const random = new Random(42);
  expect(Array.from({ length: 8 }, () => random.below(1000))).toMatchInlineSnapshot(`
    [
      787,
      785,
      151,
      737,
      645,
      985,
      146,
      232,
    ]
  `);
  expect([0, 1, 2].map((run) => deriveRunSeed(42, run))).toMatchInlineSnapshot(`
    [
      3118121311,
      3269203343,
      3059423427,
    ]
  `);
});

test("a seed gives the same runs with each strategy", async () => {
  const counts: Record<string, string> = {};
  for (const strategy of ["portfolio", "guided", "uniform", "paced", "in-place"]) {
    const { steps, coverage } = await simulate(basicPaxos({ restarts: 1 }), { seed: 1, runs: 10, strategy });
    counts[strategy] = `${steps} steps, ${coverage.states} states`;
  }
  expect(counts).toMatchInlineSnapshot(`
    {
      "guided": "4441 steps, 3006 states",
      "in-place": "47722 steps, 206 states",
      "paced": "129 steps, 113 states",
      "portfolio": "301 steps, 258 states",
      "uniform": "133 steps, 117 states",
    }
  `);
});

test("a seed gives the same report of a pass", async () => {
  expect(await printed("key.ts", "--set serves=first --runs 20 --coverage")).toMatchInlineSnapshot(`
    "✓ key  no failure in 102 runs  with serves=first returns=true
        Random runs: they can find bugs, but prove nothing
        seed 1, 48,532 steps
        ✓ the-first-gets-in
          goal reached after 9 steps (median), 11 (90%), 33 at most; 5 still pending
          when the run ended
        not checked: the-first-can-get-in (\`possible\` needs a search)

        coverage: 8,700 new states per 1,000 runs at the end
        ask     guest 6.00k, porter 6.31k
        return  guest 5.65k, porter 5.76k
        take    guest 5.95k

    PASS  no violation in 102 random runs   seed 1, 0.00 s
    "
  `);
});

test("a seed gives the same report of a failure", async () => {
  expect(await printed("lock.ts", "--set clients=3 --set bug=double-grant")).toMatchInlineSnapshot(`
    "lock: mutual-exclusion is violated: client 1 and client 2 hold the lock
        looking for a shorter trace; Ctrl-C ends that and shows the best one
    ✗ mutual-exclusion  lock  violated after 6 steps, down from 11
        random run 1 with seed 1; no shorter trace exists; with clients=3 bug=double-grant

       #  from → to            event, and its effect on the receiver
       1  client 0             ask       phase: idle → waiting; sends request to server 0
       2  client 0 → server 0  request   holder: – → client 0; sends grant to client 0
       3  server 0 → client 0  grant     phase: waiting → holding
       4  client 1             ask       phase: idle → waiting; sends request to server 0
    ▶  5  client 1 → server 0  request   holder: client 0 → client 1; sends grant to client 1
       6  server 0 → client 1  grant     phase: waiting → holding

        client 0 and client 1 hold the lock
        property: test/fixtures/lock.ts:98
        ▶ step 5 is the cause:
        happened: holder: client 0 → client 1; queue: stays []; sends grant to client 1
        expected: holder: stays client 0; queue gains client 1; sends nothing
        replay: synod replay reports/traces/lock.mutual-exclusion.random.shrunk.json lock.ts
        HTML report: reports/traces/lock.mutual-exclusion.random.shrunk.html
        original: reports/traces/lock.mutual-exclusion.random.json
        after a fix, run:
    synod check lock.ts/lock --set clients=3 --set bug=double-grant && synod check lock.ts --bail

    FAIL  1 failed: lock   seed 1, 0.00 s
    "
  `);
});
