// Servers of earlier releases are upgraded one at a time under load. Those releases are built from the git history.
import { type ChildProcess, execFileSync, fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeAll, describe, expect, test } from "vitest";
import { followJournals } from "../../../extras/log/host/index.ts";
import { connect, journalsOf } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";
import { until } from "./cluster.ts";

const root = resolve(import.meta.dirname, "../../..");
const folder = temporaryFolder("rolling-upgrade");
const CURRENT = join(root, "dist/log.js");
const counter = { initial: 0, commands: { draw: (last: number) => ({ state: last + 1, reply: last + 1 }) } };
const SERVER = `
  const { serve } = await import(process.argv[2]);
  const counter = { initial: 0, commands: { draw: (last) => ({ state: last + 1, reply: last + 1 }) } };
  const server = serve(counter, { ...JSON.parse(process.argv[3]), compactAfter: 1e9 });
  process.on("SIGTERM", () => server.close().then(() => process.exit()));
  process.on("disconnect", () => process.exit());
  process.send("started");`;

const running: ChildProcess[] = [];
afterEach(() => {
  for (const server of running.splice(0)) server.kill("SIGKILL");
});

async function start(library: string, options: { self: number }) {
  const argv = [pathToFileURL(library).href, JSON.stringify(options)];
  running[options.self] = fork(join(folder, "server.mjs"), argv, { execArgv: [] });
  await once(running[options.self] as ChildProcess, "message");
}

async function stop(self: number, signal: NodeJS.Signals) {
  running[self]?.kill(signal);
  await once(running[self] as ChildProcess, "exit");
}

describe.each(["f1964df2", "1075dcb0", "e3dbeff8", "a5c0877a"])("a rolling upgrade from %s", (release) => {
  const cwd = join(folder, release);
  const released = join(cwd, "dist/log.js");

  beforeAll(() => {
    mkdirSync(cwd);
    execFileSync("git", ["archive", "--output", join(folder, "release.tar"), release], { cwd: root });
    execFileSync("tar", ["-xf", "../release.tar"], { cwd });
    symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
    execFileSync(process.execPath, ["build.mjs"], { cwd });
    writeFileSync(join(folder, "server.mjs"), SERVER);
  }, 120_000);

  test.each([
    ["SIGTERM", [0, 1, 2]],
    ["SIGKILL", [2, 1, 0]],
  ] as const)(
    "with %s executes every call of old and new clients once",
    { timeout: 120_000 },
    async (signal, order) => {
      const servers = await freeEndpoints(3);
      const optionsOf = (self: number) => ({ servers, self, folder: join(folder, `${release}-${signal}-${self}`) });
      await Promise.all(order.map((self) => start(released, { ...optionsOf(self), isFirstStart: true } as never)));
      const old = await import(pathToFileURL(released).href);
      const replies: number[][] = [[], []];
      let isOver = false;
      const loads = [old.connect, connect].map(async (connectTo, at) => {
        const client = connectTo(counter, { servers });
        while (!isOver) replies[at]?.push(await client.draw());
        await client.close();
      });
      const bothClientsAdvance = () => {
        const before = replies.map(({ length }) => length);
        return until(() => replies.every(({ length }, at) => length > (before[at] as number) + 100));
      };
      for (const self of order) {
        await bothClientsAdvance();
        await stop(self, signal);
        await bothClientsAdvance();
        await start(CURRENT, optionsOf(self));
      }
      await bothClientsAdvance();
      isOver = true;
      await Promise.all(loads);
      await Promise.all(order.map((self) => stop(self, "SIGTERM")));

      const all = replies.flat().sort((a, b) => a - b);
      expect(all).toEqual(all.map((_, at) => at + 1));
      const journals = [0, 1, 2].map((self) => join(optionsOf(self).folder, "journal.ndjson"));
      expect(followJournals(journalsOf(counter), journals)).toMatchObject({ verdict: "explained" });
    },
  );
});
