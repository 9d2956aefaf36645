// Each fixture has the files of three servers, which were closed or killed after a few calls. The zeros after the last
// line of a journal are left out. Format 1 was written by 0.1.0, format 2 by ba510125 (no release has it), format 3 by
// 0.2.0, format 4 by 0.5.0, format 5 by a5c0877a, and format 6 by the commit that introduced it.
import { cpSync, existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { describe, expect, test } from "vitest";
import { JOURNAL_FORMAT } from "../../../extras/log/host/hosted-node.ts";
import { followJournals } from "../../../extras/log/host/index.ts";
import { journalsOf } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { closeAll, clustersIn, copyFiles, dataOf, STORED_JOURNALS, store, until } from "./cluster.ts";

const parent = temporaryFolder("released-folders");
const { cluster } = clustersIn(parent);
const all = [0, 1, 2];
const DATA = { "1a": "Edsger", "2a": new Map([[1, 2n]]), "3a": "Grace" };
const changed = { ...store, initial: { "0a": "Crew" } };

const FORMATS = Array.from({ length: JOURNAL_FORMAT }, (_, index) => index + 1);
const FIXTURES = ["format-1/closed", "format-3/closed", ...FORMATS.map((version) => `format-${version}/killed`)];

test.each(FORMATS)("there is a journal in format %i", (version) => {
  const [first = ""] = readFileSync(join(STORED_JOURNALS, `format-${version}/killed/server-0.ndjson`), "utf8").split(
    "\n",
  );
  expect(JSON.parse(first)).toMatchObject({ version });
});

describe.each(FIXTURES)("%s", (fixture) => {
  async function released(name: string) {
    const log = await cluster(`${fixture}-${name}`);
    for (const self of all) {
      const files = join(STORED_JOURNALS, fixture, `server-${self}`);
      cpSync(`${files}.ndjson`, log.journalOf(self));
      if (existsSync(`${files}.progress`)) cpSync(`${files}.progress`, join(log.folderOf(self), "progress"));
    }
    return log;
  }

  // Each start waits for an election.
  test("opens with all its data", async () => {
    const log = await released("opened");
    const followed = () => followJournals(journalsOf(store), all.map(log.journalOf)).verdict;
    expect(followed()).toBe("explained");
    const hosts = all.map((self) => log.start(self));
    expect(await log.client().all()).toEqual(DATA);
    await until(() => hosts.every((host) => isDeepStrictEqual(dataOf(host), DATA)));
    await closeAll(hosts);
    expect(followed()).toBe("explained");
    expect(readFileSync(log.journalOf(0), "utf8")).toContain('"identity":');
    expect(statSync(log.journalOf(0)).mode & 0o777).toBe(0o600);
  });

  test("restores with all its data", async () => {
    const log = await released("source");
    const next = await cluster(`${fixture}-restored`, 1);
    expect(dataOf(next.start(0, { isFirstStart: true, restoreFrom: log.folderOf(0) }))).toEqual(DATA);
  });

  test("no longer depends on the initial state after one start, nor does a replacement", async () => {
    const log = await released("changed");
    const hosts = [0, 1].map((self) => log.start(self));
    await log.client().all();
    const folders = [0, 1].map((self) => copyFiles(log.folderOf(self), `${log.folderOf(self)}-killed`));
    await closeAll(hosts);
    for (const [self, folder] of folders.entries()) log.start(self, { folder }, changed);
    const replacement = log.start(2, { folder: `${log.folderOf(2)}-empty` }, changed);
    expect(await log.client().all()).toEqual(DATA);
    await until(() => "3a" in dataOf(replacement) && Object.values(dataOf(replacement)).includes("Edsger"));
    expect(dataOf(replacement)).toEqual(DATA);
  });
});
