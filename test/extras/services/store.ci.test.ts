// Compares the store with PostgreSQL. The store must allow the behaviour of the real server.
import * as fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { Level, Statement } from "../../../extras/services/store/rows.ts";
import { type Comparing, differenceIn, firstState, type Interleaving, textOf, waysOf } from "./interleavings.ts";
import { isInstalled, type Postgres, startPostgres } from "./postgres.ts";
import { interleavings } from "./random-statements.ts";
import { rare } from "./rare.ts";
import { RealStore } from "./real-store.ts";

const compare = isInstalled ? test : test.skip;
let postgres: Postgres | undefined;
let real: RealStore;

beforeAll(async () => {
  postgres = await startPostgres();
  real = await RealStore.start(postgres, "t");
});
afterAll(() => postgres?.stop());

const LEVELS: readonly (Level | "several levels")[] = [
  "read committed",
  "repeatable read",
  "serializable",
  "several levels",
];

compare.each(LEVELS)(
  "the store allows every behaviour of PostgreSQL under %s",
  { timeout: 3_600_000 },
  async (name) => {
    const level = name === "several levels" ? undefined : name;
    const property = fc.property(interleavings(level), async (interleaving) => {
      expect(await differenceIn(interleaving, real)).toBe(undefined);
    });
    const examples = level === undefined ? rare.map((each): [Interleaving] => [each]) : [];
    await fc.assert(property, { numRuns: 10, seed: 1, examples });
  },
);

type Distort = NonNullable<Comparing["distort"]>;
const replacing =
  (text: RegExp, by: string): Distort =>
  (statement, choose) => [JSON.parse(JSON.stringify(statement).replace(text, by)), choose];

const WRONG: Record<string, Distort> = {
  "takes < for <=": replacing(/"<":/, '"<=":'),
  "ignores desc": replacing(/ desc/, ""),
  "returns other columns": replacing(/"returning":true/, '"returning":["id"]'),
  "ignores the condition of DO UPDATE": replacing(/("onConflict".*),"where":.*?}}/, "$1"),
  "commits a standalone statement at once": (statement, choose) => [
    statement,
    (options) => choose(options.includes("commits" as never) ? options.slice(0, 1) : options),
  ],
};

compare.each(Object.entries(WRONG))("the comparison notices a store that %s", async (_, distort) => {
  for (const each of rare) if ((await differenceIn(each, real, { distort })) !== undefined) return;
  expect.unreachable("no difference");
});

// PostgreSQL aborts the inserting transaction only if the deleting one happened to read the index page of the new row.
compare("a serializable transaction may commit after it saw a deleted row and its own row with that key", async () => {
  const [deleting, inserting] = [await (postgres as Postgres).connect(), await (postgres as Postgres).connect()];
  await deleting.query(`
    create table large (id int primary key, v int);
    create index on large (v);
    insert into large select i, i from generate_series(0, 20000) i`);
  await inserting.query("begin isolation level serializable; select 1");
  await deleting.query("begin isolation level serializable; delete from large where v = 0; commit");
  await inserting.query("insert into large values (0, 15000)");
  expect((await inserting.query("select * from large where id = 0")).rowCount).toBe(2);
  expect((await inserting.query("commit")).command).toBe("COMMIT");

  const steps: [number, Statement, unknown][] = [
    [0, { does: "select", table: "s", where: { id: 3 } }, []],
    [1, { does: "delete", table: "t", where: { v: 0 } }, 3],
    [1, { does: "commit" }, "ended"],
    [0, { does: "insert", table: "t", row: { id: 0, v: 1, u: null } }, 1],
    [
      0,
      { does: "select", table: "t", where: { id: 0 } },
      [
        { id: 0, v: 0, u: 0 },
        { id: 0, v: 1, u: null },
      ],
    ],
    [0, { does: "commit" }, "ended"],
  ];
  let states = [firstState()];
  for (const [tx, statement, answer] of steps) {
    const ways = states.flatMap((state) => waysOf(state, new Map([[tx, statement]]), ["serializable", "serializable"]));
    states = ways.filter(({ answers }) => answers[tx] === textOf(answer)).map(({ state }) => state);
  }
  expect(states).not.toEqual([]);
});

// PostgreSQL 15 showed this in 3 of 120,000 concurrent upserts, which is too rare to compare in a test.
test("concurrent upserts of one row can violate a unique index that is not their target", () => {
  const upsert: Statement = { does: "insert", table: "t", row: { id: 3, v: 0, u: 3 }, onConflict: { add: { v: 1 } } };
  const ways = waysOf(firstState(), new Map([0, 1].map((tx) => [tx, upsert])), ["standalone", "standalone"]);
  expect(new Set(ways.map(({ answers }) => textOf(answers)))).toEqual(
    new Set(["{0:1,1:1}", "{0:1,1:!unique violation}", "{0:!unique violation,1:1}"]),
  );
});

// PostgreSQL 15 showed this once in 12,000 random interleavings, which is too rare to compare in a test.
test("an upsert with a snapshot can fail if the row that it has found is deleted before it is locked", () => {
  const statements: [number, Statement][] = [
    [0, { does: "insert", table: "t", row: { id: 1, v: 2, u: 1 }, onConflict: { set: { v: 0 } } }],
    [1, { does: "delete", table: "t", where: { id: 1 } }],
  ];
  const ways = waysOf(firstState(), new Map(statements), ["repeatable read", "standalone"]);
  expect(new Set(ways.map(({ answers }) => answers[0]))).toEqual(new Set(["1", "!serialization failure"]));
});

test.each<[how: string, holding: Statement]>([
  ["written", { does: "update", table: "t", where: { id: 1 }, set: { v: 1 } }],
  ["locked", { does: "select", table: "t", where: { id: 1 }, lock: "for update" }],
])("an upsert of a row that its transaction has %s causes no deadlock", (_, holding) => {
  const levels: Level[] = ["repeatable read", "read committed"];
  const statements: [number, Statement][] = [
    [0, { does: "insert", table: "t", row: { id: 1, v: 2, u: 1 }, onConflict: { set: { v: 0 } } }],
    [1, { does: "update", table: "t", where: { id: 1 }, set: { v: 2 } }],
  ];
  const ways = waysOf(firstState(), new Map([[0, holding]]), levels).flatMap(({ state }) =>
    waysOf(state, new Map(statements), levels),
  );
  expect(new Set(ways.map(({ answers }) => textOf(answers)))).toEqual(new Set(["{0:1}"]));
});

/** Sends the statements one at a time, and returns every way in which the last one can turn out. */
function waysAfter(statements: [number, Statement][], levels: Level[]) {
  let ways = waysOf(firstState(), new Map(), levels);
  for (const next of statements)
    ways = ways.flatMap(({ state, pending }) => waysOf(state, new Map([...pending, next]), levels));
  return ways;
}

test.each<[how: string, holding: Statement]>([
  ["written", { does: "update", table: "t", where: { id: 2 }, set: { v: 1 } }],
  ["locked", { does: "select", table: "t", where: { id: 2 }, lock: "for update" }],
])("a scan that pauses before a row that its transaction has %s causes no deadlock", (_, holding) => {
  const levels: Level[] = ["read committed", "read committed", "read committed"];
  const statements: [number, Statement][] = [
    [0, holding],
    [1, { does: "update", table: "t", where: { id: [0, 1] }, set: { v: 1 } }],
    [0, { does: "update", table: "t", where: { id: [0, 2] }, set: { v: 2 } }],
    [2, { does: "update", table: "t", where: { id: [1, 2] }, set: { v: 0 } }],
    [1, { does: "rollback" }],
  ];
  const ways = waysAfter(statements, levels);
  expect(new Set(ways.map(({ answers }) => textOf(answers)))).toEqual(new Set(["{0:2,1:ended}"]));
});

test("an update that is about to fail because its row has changed causes no deadlock", () => {
  const levels: Level[] = ["read committed", "repeatable read", "read committed", "read committed"];
  const updateOf = (id: number | number[]): Statement => ({ does: "update", table: "t", where: { id }, set: { v: 1 } });
  const statements: [number, Statement][] = [
    [0, updateOf(1)],
    [1, updateOf(2)],
    [1, updateOf(1)],
    [2, updateOf([1, 2])],
    [3, updateOf(1)],
    [0, { does: "commit" }],
  ];
  const ways = waysAfter(statements, levels);
  expect(new Set(ways.map(({ answers }) => answers[1]))).toEqual(new Set(["!serialization failure"]));
  expect(ways.flatMap(({ answers }) => Object.values(answers))).not.toContain("!deadlock");
});

// PostgreSQL 15 shows both deadlocks in about 1 of 150 attempts under load, which is too rare to compare in a test.
test("two statements that stop waiting at the same time can deadlock", () => {
  const levels: Level[] = ["read committed", "read committed", "read committed"];
  const statements: [number, Statement][] = [
    [1, { does: "update", table: "t", where: {}, set: { v: 0 } }],
    [0, { does: "update", table: "t", where: { id: 1 }, set: { u: 0 } }],
    [2, { does: "update", table: "t", where: { id: [0, 1] }, set: { v: 0 } }],
    [1, { does: "rollback" }],
  ];
  const ways = waysAfter(statements, levels);
  expect(ways.map(({ answers }) => answers)).toEqual(
    expect.arrayContaining([
      { 0: "!deadlock", 1: "ended", 2: "2" },
      { 0: "!unique violation", 1: "ended", 2: "!deadlock" },
    ]),
  );
});
