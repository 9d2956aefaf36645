/**
 * Records the output of a released commit, which released.e2e.test.ts compares with the current output. Run it in a
 * built checkout of that commit (`npm ci && npm run build`), with this directory copied into its `test/`:
 *
 * `node --import tsx test/released/record.ts 55d9db7`
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { writeCommandFiles } from "./files.ts";
import { modelsAsTheyAre } from "./models.ts";

/** These are run as scripts, and their output is recorded. */
const programs: Readonly<Record<string, readonly string[]>> = {
  "55d9db7": ["recorded.ts", "search.ts", "tools.ts"],
  "511fa53": ["recording.ts", "search.ts", "tools.ts"],
  "1075dcb0": ["search.ts"],
  "2b02b5a2": ["search.ts"],
  "7e4e5635": ["search.ts"],
  e3dbeff8: ["search.ts"],
  "870fd77b": ["search.ts"],
};

/** These run in order in one directory, because some read files that others write. */
const commands: Readonly<Record<string, string>> = {
  "55d9db7": `
    --version
    check --help
    list
    list lock.ts --no-color
    list two-phase-commit primary-backup --reporter json
    check lock.ts --reporter json
    check registers.ts --full --verbose --reporter json
    check habits.ts --reporter json
    check counter.ts catch-up.ts --reporter json
    check lock.ts --set clients=3
    check primary-backup --set backups=2 --set primaries=2 --property agreement --reporter json
    check two-phase-commit --max-states 20 --workers 1 --reporter json
    check two-phase-commit --max-depth 2 --time 1m --max-memory 4G --quiet --reporter json
    check lock.ts primary-backup --save --out saved --reporter text,json,junit,github,costs,./slowest.ts
    check lock.ts --shard 1/2 --costs saved/costs.json --out shards
    check lock.ts --shard 2/2 --costs saved/costs.json --out shards
    merge shards/shard-1-of-2.json shards/shard-2-of-2.json --out merged --quiet --reporter json
    simulate lock.ts --runs 300 --seed 7 --strategy uniform --depth 50 --reporter json
    simulate lock.ts --set clients=3 --property mutual-exclusion --time 1 --max-memory 4G --workers 1 --full --coverage
    simulate primary-backup/all-backups --seed 7 --runs 300 --shard 1/1 --quiet --out shards --reporter text,json,junit,github
    merge shards/simulate-shard-1-of-1.json --reporter json
    replay reports/traces/catch-up.follower-keeps-up.json catch-up.ts --max-states 100 --reporter json
    replay reports/traces/primary-backup.agreement.json --set backups=3
    shrink reports/traces/catch-up.follower-keeps-up.json catch-up.ts --time 5 --max-states 100 --out short --reporter json
    explain reports/traces/catch-up.follower-keeps-up.json catch-up.ts
    explain reports/traces/primary-backup.agreement.json --format mermaid
    explain reports/traces/primary-backup.agreement.json --format shiviz
    explain reports/traces/primary-backup.agreement.json --format itf
    mutants registers.ts --max-states 2k --workers 1 --out bugs --reporter json
    init
    check --nonsense
    check nothing
    check lock.ts --set sise=3 --reporter json
  `,
  "511fa53": `
    check turns.ts post.ts stock.ts terms.ts --reporter json
    check turns.ts/forgets --reduce --reporter json
    check two-phase-commit --reduce --reporter html,json --out page
    simulate turns.ts --runs 300 --seed 7 --coverage --reporter json
    costs turns.ts --to all --reporter json
    costs primary-backup --set backups=2
    shrink reports/traces/turns.forgets.who-waits-is-served.json turns.ts --reporter json
    explore primary-backup --text --set backups=1
    replay reports/traces/post.confirms-early.what-is-confirmed-was-read.json post.ts --reporter json
    list turns.ts --reporter json
  `,
  "1075dcb0": `
    list counters.ts --reporter json
    check counters.ts --workers 1 --reporter json
    check counters.ts --engine diagrams --reporter json
    check counters.ts/overflows --engine explicit --reporter json
    simulate counters.ts/large --runs 50 --seed 7 --workers 1 --shrink-time 0 --reporter json
    replay reports/traces/counters.overflows.total-is-bounded.json counters.ts --reporter json
    mutants counters.ts --only seeded --workers 1 --reporter json
  `,
  "2b02b5a2": `
    list lease.ts store.ts --reporter json
    check lease.ts store.ts --workers 1 --reporter json
    check lease.ts store.ts --engine diagrams --reporter json
    check counter.ts --reporter json
    check lease.ts --with added.ts --set percent=1 --reporter json
    simulate store.ts --set syncs=1 --runs 50 --seed 7 --workers 1 --reporter json
    check lease.ts --set percent=3 --reporter json
    replay reports/traces/lease.one-holder.json lease.ts --reporter json
    shrink reports/traces/lease.one-holder.json lease.ts --reporter json
    explain reports/traces/lease.one-holder.json lease.ts --format itf
    mutants lease.ts --only seeded --workers 1 --reporter json
  `,
  "7e4e5635": `
    list relay.ts --reporter json
    check relay.ts --strict --workers 1 --reporter json
    check relay.ts --set reuses=true --no-statistics --save --reporter json
    check relay.ts --strict --workers 1 --reporter json
    simulate relay.ts --strict --runs 50 --seed 7 --workers 1 --reporter json
    init --replication
  `,
  e3dbeff8: `
    list register.ts --reporter json
    check register.ts --workers 1 --reporter json
    check register.ts --set overwrites=true --property converges --workers 1 --reporter json
    replay reports/traces/register.converges.json register.ts --reporter json
    check register.ts --set overwrites=true --property keeps-the-latest --workers 1 --reporter json
    check register.ts --near reports/traces/register.keeps-the-latest.json --set overwrites=false --reporter json
    check register.ts --external 1 --workers 1 --reporter json
    simulate register.ts --strategy paced --runs 50 --seed 7 --workers 1
  `,
  "870fd77b": `
    list jobs.ts --reporter json
    check jobs.ts --strict --workers 1 --reporter json
    check jobs.ts --set once=true --workers 1 --reporter json
    replay reports/traces/jobs.recovers.json jobs.ts --reporter json
    simulate jobs.ts --set once=true --runs 50 --seed 7 --workers 1
    check paxos/burst --set requests=2 --strict --workers 1
    init --paxos
  `,
  "8647db45": `
    list paxos --reporter json
    check paxos --set quorum=1 --property agreement --engine explicit --workers 1
    replay reports/traces/paxos.agreement.json --reporter json
    simulate paxos/large --set quorum=1 --property agreement --seed 7 --shrink-time 0 --workers 1
    simulate paxos/burst --runs 20 --seed 7 --workers 1
    init --paxos
  `,
  "106f809a": `
    list paxos --reporter json
    check paxos/burst --strict --no-statistics --workers 1 --reporter json
    check paxos --set quorum=1 --property agreement --engine explicit --workers 1
    replay reports/traces/paxos.agreement.json --reporter json
    simulate paxos/burst --draw requests=2..3 --runs 20 --seed 7 --workers 1
    simulate paxos/duel --set quorum=1 --strategy in-place --property agreement --seed 7 --shrink-time 0 --workers 1
    init --paxos
  `,
  "182baf4b": `
    list paxos --reporter json
    check paxos/burst --strict --no-statistics --workers 1 --reporter json
    check paxos/burst --set losses=3 --workers 1 --reporter json
    check paxos --set quorum=1 --property agreement --engine explicit --bail --workers 1
    replay reports/traces/paxos.agreement.json --reporter json
    check paxos/drawn --set quorum=1 --property agreement --seed 7 --runs 200 --depth 300 --shrink-time 0 --workers 1
    simulate paxos/burst --draw requests=2..3,5 --runs 20 --seed 7 --bail --workers 1
    init --paxos
  `,
  e1926203: `
    list paxos --reporter json
    check paxos/burst --set requests=2 --strict --no-statistics --workers 1 --reporter json
    check paxos/ --set quorum=1 --property agreement --engine explicit --workers 1
    replay --reporter json
    simulate basic-paxos --unsearched --property agreement --runs 5 --seed 7 --workers 1
    init --paxos
  `,
  "031d9908": `
    list paxos mirror.ts --reporter json
    check mirror.ts --strict --no-statistics --workers 1 --reporter json
    check mirror.ts --set older=true --workers 1 --reporter json
    replay reports/traces/mirror.catches-up.json mirror.ts --reporter json
    check paxos/burst --set requests=2 --strict --no-statistics --workers 1 --reporter json
    check paxos/ --set quorum=1 --property agreement --engine explicit --workers 1
    replay reports/traces/paxos.agreement.json --reporter json
    init --paxos
  `,
  "023ea128": `
    list paxos --reporter json
    check paxos/burst --set requests=2 --strict --no-statistics --workers 1 --reporter json
    check paxos/ --set quorum=1 --property agreement --engine explicit --workers 1
    replay reports/traces/paxos.agreement.json --reporter json
    init --paxos
  `,
};

const PROJECT = /^(?:paxos\/.*|package\.json|tsconfig\.json|reports\/traces\/.*\.json)$/;

/** The contents of these files are recorded too, because users keep them when they upgrade. */
const kept: Readonly<Record<string, RegExp>> = {
  "8647db45": PROJECT,
  "106f809a": PROJECT,
  "182baf4b": PROJECT,
  e1926203: PROJECT,
  "031d9908": PROJECT,
  "023ea128": PROJECT,
};

const [commit = ""] = process.argv.slice(2);
const here = join(import.meta.dirname, commit);
const root = join(import.meta.dirname, "../..");
const folder = mkdtempSync(join(tmpdir(), "synod-released-"));
writeCommandFiles(here, folder);

const lines: object[] = [{ models: modelsAsTheyAre(4) }];
for (const program of programs[commit] ?? [])
  lines.push({
    program,
    printed: execFileSync(process.execPath, ["--import", "tsx", join(here, program)], { encoding: "utf8" }),
  });
for (const command of (commands[commit] ?? "").trim().split(/\s*\n\s*/)) {
  const args = [join(root, "dist/cli.js"), ...command.split(" ")];
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: folder, encoding: "utf8", input: "" });
  lines.push({ command, code: status, ...(stdout.startsWith("{") && { json: withoutFigures(JSON.parse(stdout)) }) });
}
const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
lines.push({ files });
for (const file of files.filter((each) => kept[commit]?.test(each)))
  lines.push({ file, text: readFileSync(join(folder, file), "utf8").replace(/"file:[^"]*"/, '"file:synod.tgz"') });
writeFileSync(join(import.meta.dirname, `${commit}.jsonl`), lines.map((line) => `${JSON.stringify(line)}\n`).join(""));

/** Replaces values that vary between runs or measure search effort with their type. */
function withoutFigures(value: unknown, name = ""): unknown {
  if (/^(?:seconds|statesPerSecond|stepsPerSecond|memory|evaluations|engine|coverage|tool|tries)$/.test(name))
    return typeof value;
  // These depend on which runs a seed gives, which may change between versions.
  if (/^(?:waits|median|nineOfTen|longest)$/.test(name)) return typeof value;
  if (Array.isArray(value)) return value.map((each) => withoutFigures(each));
  if (typeof value !== "object" || value === null) return value;
  const fields = Object.fromEntries(Object.entries(value).map(([key, each]) => [key, withoutFigures(each, key)]));
  if (name === "random" && "runs" in fields) return { ...fields, runs: typeof fields.runs };
  return fields.strategy === "portfolio" ? { ...fields, steps: typeof fields.steps } : fields;
}
