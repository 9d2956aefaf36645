/** The starters: the examples that `synod init` can copy into a project, from `starter/` and the bundled models. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PACKAGE_ROOT } from "../../base/site.ts";
import { createOptionError } from "../../errors.ts";
import type { CommandOptions } from "../shared/cli/options.ts";

export interface Starter {
  /** Its directory in `starter/`, and the name of the directory that the project gets. */
  readonly directory: string;
  /** The name of the model's file without `.ts`. The test has the same name. */
  readonly model: string;
  /** The directory in the package that the paths in `files` start from, if that is not its own. */
  readonly source?: string;
  /** The packages that its Vitest test needs, with their versions. */
  readonly testTools?: Readonly<Record<string, string>>;
  /** The files other than the test. The project gets them all in one directory. */
  readonly files: readonly string[];
  /** The files that the user should open first, with their descriptions. */
  readonly highlights: Readonly<Record<string, string>>;
  /** The test's description and title, and the command (by default `check`) and options for other test runners. */
  readonly test: {
    readonly about: string;
    readonly title: string;
    readonly command?: string;
    readonly options: string;
  };
  /** What `synod check` does for this starter, as shown in the list of next commands. */
  readonly checkDescription: string;
  /** The configuration and the runs of the script `quick`, for a starter whose whole check is slow. */
  readonly quick?: string;
  /** What to do next, given the path of the model. */
  readonly describeNextStep: (model: string) => string;
}

const PROTOCOL: Starter = {
  directory: "protocols",
  model: "lock",
  files: ["lock.ts", "mutual-exclusion.ts"],
  highlights: {
    "lock.ts": "a protocol with clients and a server",
    "mutual-exclusion.ts": "an invariant of the protocol",
  },
  test: {
    about: "the same check",
    title: "two clients never hold the lock at the same time",
    options: "--set clients=3 --property mutual-exclusion",
  },
  checkDescription: "check every state of the protocol",
  describeNextStep: (model) =>
    `Then break the marked line in ${model} and run the check again to see a counterexample.`,
};

const SERVICE: Starter = {
  directory: "services",
  model: "tickets",
  files: ["shop.ts", "flows.ts", "tickets.ts"],
  highlights: {
    "shop.ts": "the code of a service, which does not know Synod",
    "flows.ts": "its queue and its database",
    "tickets.ts": "the model: processes, faults and properties",
  },
  test: {
    about: "the same check",
    title: "there is a seat for each ticket",
    options: "--property a-seat-for-each-ticket",
  },
  checkDescription: "check every state of the service, which has a bug",
  describeNextStep: () => "node_modules/synod/docs/extras/services.md explains how to read the trace and fix the bug.",
};

const REPLICATION: Starter = {
  directory: "replication",
  model: "log",
  files: ["messages.ts", "client.ts", "leader.ts", "replica.ts", "log.ts"],
  highlights: {
    "replica.ts, leader.ts": "the protocol: read and edit these",
    "log.ts": "the model, with its properties",
  },
  test: {
    about: "a smaller check",
    title: "a single request is answered, and keeps the five guarantees",
    options: "--set requests=1",
  },
  checkDescription: "check every state of the protocol",
  describeNextStep: () =>
    'Then change a line that is marked "To break" and run the check again to see a counterexample.',
};

const PAXOS: Starter = {
  directory: "paxos",
  model: "model",
  source: "models",
  testTools: { "fast-check": "^5.0.0" },
  files: [
    "paxos/messages.ts",
    "paxos/state.ts",
    "paxos/replica.ts",
    "paxos/leader.ts",
    "paxos/client.ts",
    "paxos/server.ts",
    "paxos/program.ts",
    "paxos/snapshots.ts",
    "paxos/catching-up.ts",
    "paxos/recovery.ts",
    "basic-paxos/epoch.ts",
    "basic-paxos/quorum.ts",
    "paxos/facts.ts",
    "paxos/lemmas.ts",
    "paxos/takeovers.ts",
    "paxos/efficiency.ts",
    "paxos/termination.ts",
    "paxos/invariants.ts",
    "paxos/bounds.ts",
    "paxos/cluster.ts",
    "paxos/any-log.ts",
    "paxos/view.ts",
    "paxos/synod-dismissals.json",
    "paxos/model.ts",
  ],
  highlights: {
    "replica.ts, leader.ts, client.ts": "the protocol: read and edit these",
    "invariants.ts": "add your own properties here",
    "bounds.ts": "the sizes and faults to check",
  },
  test: {
    about: "random runs",
    title: "random runs violate no property",
    command: "simulate",
    options: "--seed 1 --runs 50",
  },
  checkDescription: "check small sizes exhaustively, large ones at random",
  quick: "paxos/drawn --runs 12",
  describeNextStep: () => "Then run the check with --set quorum=1 to see a counterexample.",
};

const RAFT: Starter = {
  ...PAXOS,
  directory: "raft",
  quick: "raft-log/drawn --runs 14",
  source: "starter/raft",
  files: ["messages.ts", "state.ts", "server.ts", "model.ts"],
  highlights: {
    "server.ts": "the protocol: read and edit this",
    "model.ts": "the model: clients, faults and properties",
  },
  describeNextStep: () =>
    'Then remove "log" from `durable` in server.ts, and run the check again to see a counterexample.',
};

export function selectStarter({ services, replication, paxos, raft }: CommandOptions): Starter {
  if ([services, replication, paxos, raft].filter(Boolean).length > 1)
    throw createOptionError("init creates one starter at a time", "Run it once for each.");
  if (paxos) return PAXOS;
  if (raft) return RAFT;
  if (replication) return REPLICATION;
  return services ? SERVICE : PROTOCOL;
}

export const readStarterFile = (path: string): string => readFileSync(join(PACKAGE_ROOT, "starter", path), "utf8");

/** Points every relative import at `directory`. The extension `.js` works with any TypeScript settings. */
export const rewriteImports = (directory: string, text: string): string =>
  text.replaceAll(/(?<=from ")\.[^"]*\/([\w-]+)\.[jt]s(?=")/g, (_, name) => `${directory}/${name}.js`);

/** Returns one of a starter's `files` as the project gets it. */
export function renderStarterFile({ directory, source = `starter/${directory}` }: Starter, path: string): string {
  return rewriteImports(".", readFileSync(join(PACKAGE_ROOT, source, path), "utf8"));
}
