/** What is measured: each feature through each of its interfaces, and the one thing that grows. */

import { runIn } from "../lib/project.ts";
import {
  commitFixedRing,
  listRelayEvents,
  listRingEvents,
  saveFailures,
  writeLogs,
  writeShards,
  writeTrace,
} from "./project.ts";

export interface Row {
  readonly feature: string;
  /** The usual size, and what it counts. */
  readonly size: readonly [usual: number, unit: string];
  /** A command line for `runIn`, in the directory project/. Synod gets one worker unless the line says otherwise. */
  readonly command: (size: number) => string;
  readonly prepare?: (project: string, size: number) => unknown;
  /** Both must match, so that a crash is not timed as a result. */
  readonly ends: readonly [exitCode: number, printed: RegExp];
  /** Why the work itself grows faster than the size, if it does. */
  readonly growth?: string;
}

const PASSES = [0, /^PASS /m] as const;
const FAILS = [1, /violated after/] as const;
const TEST_PASSES = [0, /Tests .*\d+ passed/] as const;
const SHRINKS = [0, /^shrunk to \d+ steps/] as const;
const FOLLOWS = [0, /✓/] as const;

/** Returns the variable from which a model reads its configurations. */
const configure = (model: "RING" | "RELAY", all: readonly object[]) =>
  `${model}=${JSON.stringify(all.map((each, at) => ({ name: `c${at}`, about: "generated", ...each })))}`;
const configureMany = (count: number, set = {}) =>
  configure(
    "RELAY",
    Array.from({ length: count }, (_, at) => ({ set: { preload: at, ...set } })),
  );

const set = (values: Readonly<Record<string, number | string>>) =>
  Object.entries(values)
    .map(([name, value]) => `--set ${name}=${value}`)
    .join(" ");
const checkRing = (values: Parameters<typeof set>[0]) => `synod check ring.ts ${set(values)}`;
const checkRelay = (values: Parameters<typeof set>[0]) => `synod check relay.ts ${set(values)}`;
const checkStore = (values: Parameters<typeof set>[0]) => `synod check store.ts ${set(values)}`;
const simulateRelay = (values: Parameters<typeof set>[0], runs = 20) =>
  `synod simulate relay.ts --seed 1 --runs ${runs} ${set({ requests: 10, ...values })}`;

/** The rows that read the trace of a long run. */
const OF_TRACE = {
  size: [200, "steps"],
  prepare: (project: string, hops: number) => writeTrace(project, `ring.ts ${set({ hops, bugAt: hops })}`),
} as const;

/** Seven switches give each hop 128 states. */
const LARGE_SEARCH = [100, "× 128 states"] as const;

const COPIED_LOGS = "Each of the steps leaves a state with a longer log.";

const CHECK: readonly Row[] = [
  { feature: "`check`", size: LARGE_SEARCH, command: (hops) => checkRing({ hops, switches: 7 }), ends: PASSES },
  ...["--engine explicit", "--engine diagrams", "--reduce"].map((option) => ({
    feature: `\`check ${option}\``,
    size: LARGE_SEARCH,
    command: (hops: number) => `${checkRing({ hops, switches: 7 })} ${option}`,
    ends: PASSES,
  })),
  {
    feature: "`check`, five reporters",
    size: [10, "configurations"],
    command: (count) => `${configureMany(count)} synod check relay.ts --reporter text,json,junit,html,github`,
    ends: PASSES,
  },
  {
    feature: "`check`, two workers",
    size: [10, "configurations"],
    command: (count) => `${configureMany(count, { requests: 3 })} synod check relay.ts --workers 2`,
    ends: PASSES,
  },
  {
    feature: "`check`",
    size: [10, "properties"],
    command: (invariants) => checkRelay({ invariants, requests: 6 }),
    ends: PASSES,
  },
  {
    feature: "`check`, all fail",
    size: [10, "properties"],
    command: (invariants) => checkRelay({ invariants, bugAt: 2 }),
    ends: FAILS,
  },
  {
    feature: "`check`",
    size: [100, "log entries"],
    command: (preload) => checkRelay({ preload, requests: 6 }),
    ends: PASSES,
  },
  {
    feature: "`check`",
    size: [100, "entries of a Map"],
    command: (rows) => checkStore({ rows, shape: "map" }),
    ends: PASSES,
  },
  { feature: "`check`", size: [100, "rows of a fixture"], command: (rows) => checkStore({ rows }), ends: PASSES },
  {
    feature: "`check`, `fifo`",
    size: [50, "messages in flight"],
    command: (writes) => checkStore({ writes }),
    ends: PASSES,
    growth: "There are as many states as messages, and each has its own queue.",
  },
  {
    feature: "`check`, `bag`",
    size: [50, "messages in flight"],
    command: (writes) => checkStore({ writes, network: "bag" }),
    ends: PASSES,
    growth: "There are as many states as messages, and each message is tried in each.",
  },
  { feature: "`check`", size: [100, "nodes"], command: (peers) => checkRing({ peers }), ends: PASSES },
  { feature: "`check`", size: [200, "steps"], command: (hops) => checkRing({ hops }), ends: PASSES },
  { feature: "`check`, fails", size: [200, "steps"], command: (hops) => checkRing({ hops, bugAt: hops }), ends: FAILS },
  {
    feature: "`check`, fails, growing log",
    size: [50, "requests"],
    command: (requests) => checkRelay({ servers: 2, requests, bugAt: requests }),
    ends: FAILS,
    growth: COPIED_LOGS,
  },
  ...["eventually", "recovers"].map(
    (liveness): Row => ({
      feature: `\`check\`, \`${liveness}\``,
      size: [200, "steps"],
      command: (hops) => checkRing({ hops, liveness }),
      ends: PASSES,
    }),
  ),
  {
    feature: "`check`, `runs: 20`",
    size: [100, "log entries"],
    command: (preload) => `${configure("RELAY", [{ set: { preload, requests: 10 }, runs: 20 }])} synod check relay.ts`,
    ends: PASSES,
  },
  {
    feature: "`check`, same sizes",
    size: [10, "saved traces"],
    prepare: saveFailures,
    command: () => "synod check relay.ts",
    ends: PASSES,
  },
  {
    feature: "`check`, other sizes",
    size: [1, "saved traces"],
    prepare: (project, count) => saveFailures(project, count, (at) => ({ requests: 20 + at, outstanding: 3 })),
    command: () => "synod check relay.ts",
    ends: PASSES,
  },
  {
    feature: "`check --against`",
    size: [200, "steps"],
    prepare: commitFixedRing,
    command: (hops) => `${checkRing({ hops, bugAt: hops })} --against HEAD`,
    ends: [1, /is the cause; compared with/],
  },
  {
    feature: "`check --near`",
    ...OF_TRACE,
    command: () => "synod check ring.ts --near trace.json --set bugAt=0",
    ends: PASSES,
  },
  {
    feature: "`check --watch`",
    size: [1, "saves"],
    command: (saves) => `drive.ts ${saves} check relay.ts --watch --workers 1`,
    ends: [0, /^PASS .*^done/ms],
  },
];

const OTHER_COMMANDS: readonly Row[] = [
  {
    feature: "`list`",
    size: [50, "configurations"],
    command: (count) => `${configureMany(count)} synod list relay.ts`,
    ends: [0, /c49/],
  },
  { feature: "`simulate`", size: [5, "servers"], command: (servers) => simulateRelay({ servers }), ends: PASSES },
  {
    feature: "`simulate`",
    size: [10, "outstanding requests"],
    command: (outstanding) => simulateRelay({ outstanding, requests: 100 }),
    ends: PASSES,
  },
  { feature: "`simulate`", size: [100, "log entries"], command: (preload) => simulateRelay({ preload }), ends: PASSES },
  {
    feature: "`simulate`",
    size: [10, "properties"],
    command: (invariants) => simulateRelay({ invariants }),
    ends: PASSES,
  },
  {
    feature: "`simulate`, two workers",
    size: [200, "runs"],
    command: (runs) => `${simulateRelay({}, runs)} --workers 2`,
    ends: PASSES,
  },
  {
    feature: "`simulate`, fails and shrinks",
    size: [5, "servers"],
    command: (servers) => simulateRelay({ servers, bugAt: 3 }),
    ends: FAILS,
  },
  {
    feature: "`simulate`, `crdtModel`",
    size: [10, "items"],
    command: (items) => `ITEMS=${items} synod simulate set.ts --seed 1 --runs 5`,
    ends: PASSES,
  },
  {
    feature: "`simulate`, `synod/services`",
    size: [100, "runs"],
    prepare: (project) => runIn(project, "synod init --services", {}),
    command: (runs) => `synod simulate services/tickets.ts --property sold-out-at-last --seed 1 --runs ${runs}`,
    ends: PASSES,
  },
  { feature: "`replay`", ...OF_TRACE, command: () => "synod replay trace.json ring.ts", ends: FAILS },
  {
    feature: "`replay`",
    size: [100, "entries in each message"],
    prepare: (project, entries) => writeTrace(project, `ring.ts ${set({ entries, hops: 100, bugAt: 100 })}`),
    command: () => "synod replay trace.json ring.ts",
    ends: FAILS,
  },
  ...Object.entries({
    text: /violated after/,
    html: /<\/html>/,
    mermaid: /sequenceDiagram/,
    shiviz: /token/,
    itf: /"states"/,
  }).map(
    ([format, printed]): Row => ({
      feature: `\`explain --format ${format}\``,
      ...OF_TRACE,
      command: () => `synod explain trace.json ring.ts --format ${format}`,
      ends: [0, printed],
    }),
  ),
  { feature: "`shrink`", ...OF_TRACE, command: () => "synod shrink trace.json ring.ts", ends: FAILS },
  {
    feature: "`explore`, one step back",
    ...OF_TRACE,
    command: (steps) => `drive.ts ${steps} explore trace.json ring.ts`,
    ends: [0, /^done/m],
  },
  {
    feature: "`mutants`",
    size: [30, "steps"],
    command: (hops) => `${configure("RING", [{ set: { hops, liveness: "eventually" } }])} synod mutants ring.ts`,
    ends: [0, /caught/],
  },
  {
    feature: "`costs`",
    size: [5, "servers"],
    command: (servers) => `synod costs relay.ts ${set({ servers })}`,
    ends: [0, /answered/],
  },
  {
    feature: "`merge`, each fails",
    size: [2, "shards"],
    prepare: (project, count) =>
      writeShards(project, count, `${configureMany(count, { bugAt: 2 })} synod check relay.ts`),
    command: () => "synod merge reports/shard-*.json",
    ends: FAILS,
  },
  {
    feature: "`follow`, constant state",
    size: [5000, "lines"],
    prepare: (project, lines) => writeLogs(project, listRingEvents(lines)),
    command: () => "synod follow logs.ts all.log",
    ends: FOLLOWS,
  },
  ...(["known", "unknown"] as const).map(
    (senders): Row => ({
      feature: `\`follow\`, growing log, ${senders} senders`,
      size: [1400, "lines"],
      prepare: (project, lines) => writeLogs(project, listRelayEvents(lines, senders)),
      command: () => "synod follow logs.ts all.log",
      ends: FOLLOWS,
    }),
  ),
  {
    feature: "`follow --merge`",
    size: [1000, "lines"],
    prepare: (project, lines) => writeLogs(project, listRingEvents(lines)),
    command: () => "synod follow logs.ts --merge peer-*.log",
    ends: FOLLOWS,
  },
];

const call = (name: string) => (size: number) => `calls.ts ${name} ${size}`;
const CONFORMS = [0, /^conforms/] as const;
const DEPARTS = [0, /^SYN040/] as const;
const NO_FAILURE = [0, /^no-failure/] as const;
const LINEARIZABLE = [0, /^linearizable/] as const;

const API: readonly Row[] = [
  { feature: "`check`", size: LARGE_SEARCH, command: call("check"), ends: [0, /^held/] },
  { feature: "`simulate`", size: [200, "steps"], command: call("simulate"), ends: NO_FAILURE },
  {
    feature: "`simulate` and `shrink`",
    size: [40, "requests"],
    command: call("shrink"),
    ends: SHRINKS,
    growth: COPIED_LOGS,
  },
  {
    feature: "`simulate` and `shrink`, unrelated node",
    size: [100, "hops"],
    command: call("shrink-unrelated"),
    ends: SHRINKS,
  },
  { feature: "`scenario`", size: [200, "steps"], command: call("scenario"), ends: [0, /^\d+ steps/] },
  { feature: "`conforms`", size: [100, "log entries"], command: call("conforms"), ends: CONFORMS },
  { feature: "`conforms`", size: [5, "servers"], command: call("conforms-servers"), ends: CONFORMS },
  { feature: "`conforms`, fails and shrinks", size: [3, "requests"], command: call("conforms-fails"), ends: DEPARTS },
  { feature: "`conforms`, a process", size: [50, "runs"], command: call("conforms-process"), ends: CONFORMS },
  {
    feature: "`conforms`, a process, fails and shrinks",
    size: [1, "requests"],
    command: call("conforms-process-fails"),
    ends: DEPARTS,
  },
  { feature: "`judgeHistory`", size: [10_000, "calls"], command: call("history"), ends: LINEARIZABLE },
  {
    feature: "`judgeHistory`, one timeout",
    size: [10_000, "calls"],
    command: call("history-lost"),
    ends: LINEARIZABLE,
  },
  { feature: "`judgeHistory`", size: [4, "timeouts"], command: call("history-timeouts"), ends: LINEARIZABLE },
  {
    feature: "`synod/log`, three servers",
    size: [500, "commands"],
    command: (count) => `cluster.ts ${count}`,
    ends: [0, /^50+ keys/],
  },
];

const runTest = (name: string) => (size: number) => `SIZE=${size} vitest run -t ^${name}$`;

const VITEST: readonly Row[] = [
  {
    feature: "`testModel`",
    size: LARGE_SEARCH,
    command: (hops) => `${configure("RING", [{ set: { hops, switches: 7 } }])} vitest run -t ring/`,
    ends: TEST_PASSES,
  },
  { feature: "`toHold`", size: LARGE_SEARCH, command: runTest("toHold"), ends: TEST_PASSES },
  { feature: "`toHold`, fails", size: [200, "steps"], command: runTest("failure"), ends: FAILS },
  ...["toViolate", "toReach", "toHaveStates"].map(
    (matcher): Row => ({
      feature: `\`${matcher}\``,
      size: [200, "steps"],
      command: runTest(matcher),
      ends: TEST_PASSES,
    }),
  ),
  { feature: "`toConformTo`", size: [100, "runs"], command: runTest("toConformTo"), ends: TEST_PASSES },
];

const REPORTS_SHRUNK = [0, /^Shrunk [1-9]/m] as const;

const FAST_CHECK: readonly Row[] = [
  { feature: "`schedules`", size: [3, "servers"], command: call("schedules-servers"), ends: NO_FAILURE },
  { feature: "`schedules`", size: [100, "log entries"], command: call("schedules-log"), ends: NO_FAILURE },
  {
    feature: "`schedules`, shrinks a violation",
    size: [3, "requests"],
    command: call("schedules-violation"),
    ends: REPORTS_SHRUNK,
  },
  {
    feature: "`schedules`, shrinks for a predicate",
    size: [15, "steps"],
    command: call("schedules-predicate"),
    ends: REPORTS_SHRUNK,
  },
];

export const ROWS_BY_INTERFACE = {
  command: [...CHECK, ...OTHER_COMMANDS],
  API,
  Vitest: VITEST,
  "fast-check": FAST_CHECK,
};
