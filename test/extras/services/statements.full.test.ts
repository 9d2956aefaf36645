// The statements of the store as a flow uses them: the usual fixes, overlapping statements, and invalid statements.
import { actorSystem, bag, check, eventually } from "synod";
import { describe, expect, expectTypeOf, test } from "vitest";
import {
  defineProcess,
  defineStore,
  load,
  type Statements,
  type StoreState,
  storeAt,
} from "../../../extras/services/index.ts";
import type * as Flows from "./loaded/statements.ts";
import type { Tables, UserFilter } from "./loaded/statements.ts";
import { explored, resultsOf } from "./results.ts";

const flows = load<typeof Flows>(new URL("./loaded/statements.ts", import.meta.url));

type Options = NonNullable<Parameters<typeof defineStore<Tables>>[0]>;

const db = storeAt<Tables>("db 0");
const columns = { jobs: ["id", "rank", "owner"], users: ["id", "email", "version"] } as const;
const jobs = [1, 2, 2, null].map((rank, id) => ({ id, rank }));
const storeWith = (options: Options = {}) => ({ db: [defineStore<Tables>({ rows: { jobs }, ...options })] });
const store = storeWith({ columns });

const ids = (code: () => PromiseLike<readonly { id: number }[]>) => () =>
  code().then((rows) => rows.map(({ id }) => id).join(""));

describe("the usual fixes", () => {
  test.each([
    [{ "<": 2 }, "0"],
    [{ "<=": 2 }, "012"],
    [{ ">": 1 }, "12"],
    [{ ">=": 1, "<>": 2 }, "0"],
    [{ "<>": 1 }, "12"],
    [{ "is not": null }, "012"],
    [null, "3"],
  ])("the condition %j matches as in SQL", async (rank, found) => {
    const select = ids(() => db.select("jobs", { where: { rank } }));
    expect(await resultsOf(store, select)).toEqual([`[${found}]`]);
  });

  test("a conditional update lets only one of two clients take the last item", async () => {
    const take = () =>
      db.update("jobs", { where: { id: 0, rank: { ">": 0 } }, add: { rank: -1 }, returning: ["rank"] });
    expect(await resultsOf(store, take, take)).toEqual(["[[],[{rank:0}]]", "[[{rank:0}],[]]"]);
  });

  test("a sort order puts null last and ties in any order", async () => {
    const sorted = (options: Parameters<typeof db.select<"jobs">>[1]) =>
      resultsOf(
        store,
        ids(() => db.select("jobs", options)),
      );
    expect(await sorted({ orderBy: "rank" })).toEqual(["[0123]", "[0213]"]);
    expect(await sorted({ orderBy: "rank desc", limit: 2, lock: "for update" })).toEqual(["[31]", "[32]"]);
    expect(await sorted({ orderBy: ["rank desc", "id desc"] })).toEqual(["[3210]"]);
  });

  test.each(["for update", "for update skip locked"] as const)("two workers claim different jobs %s", async (lock) => {
    const claim = () => flows.claimJob(lock);
    expect(await resultsOf(store, claim, claim)).toEqual(["[0,1]", "[1,0]"]);
  });

  test("a version guard never lets an older version overwrite a newer one", async () => {
    const save = (version: number) => () => flows.saveVersion(version);
    expect(await resultsOf(store, save(2), save(3))).toEqual(["[[0,3],[1,3]]", "[[1,2],[1,3]]", "[[1,3],[1,3]]"]);
  });

  test("the type of a result follows `returning`", async () => {
    type Results = readonly [number, readonly { rank: number | null }[], readonly Tables["jobs"][]];
    expectTypeOf<Awaited<ReturnType<typeof flows.collectResults>>>().toEqualTypeOf<Results>();
    const code = flows.collectResults;
    expect(await resultsOf(store, code)).toEqual(["[[1,[{rank:5}],[{id:9,rank:0}]]]"]);
  });
});

describe("standalone statements", () => {
  const raise = () => db.update("jobs", { where: { id: 0 }, set: { rank: 3 } });
  const skips = ids(() => db.select("jobs", { where: { id: 0 }, lock: "for update skip locked" }));

  test("hold locks that others can meet, unless commitsAtOnce is set", async () => {
    expect(await resultsOf(store, raise, skips)).toEqual(["[1,0]", "[1,]"]);
    expect(await resultsOf(storeWith({ commitsAtOnce: true }), raise, skips)).toEqual(["[1,0]"]);
  });

  test("can make the first statement of a repeatable read transaction fail", async () => {
    const second = () => db.transaction("repeatable read", (tx) => tx.delete("jobs", { where: { id: 0 } }));
    expect(await resultsOf(store, raise, second)).toContain("[1,!serialization failure]");
  });

  test("in loops neither pause forever nor starve a waiting statement", async () => {
    const looping = defineProcess({ name: "looping", loops: { main: raise } });
    const own = () => db.update("jobs", { where: { id: 0 }, set: { owner: "me" } });
    const worker = defineProcess({ name: "worker", once: { main: own } });
    const nodes = { ...store, looping: [looping, looping], worker: [worker] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
    const isOwned = (state: { nodes: { db: readonly StoreState<Tables>[] } }) =>
      state.nodes.db[0]?.tables.jobs[0]?.owner === "me";
    const properties = [eventually("owned", isOwned)];
    expect((await check({ name: "loops", parameters: {}, system, properties })).verdict).toBe("held");
  });
});

describe("serializable transactions", () => {
  const unique = storeWith({ columns, unique: { users: [["email"]] } });
  const register = (id: number, where?: UserFilter) => () => flows.registerUser(id, where);
  const hasViolation = async (...codes: (() => PromiseLike<unknown>)[]) =>
    (await resultsOf(unique, ...codes)).join().includes("unique violation");

  test("get no unique violation if both have looked for the key", async () => {
    expect(await hasViolation(register(0, { id: 0 }), register(0, { id: 0 }))).toBe(false);
    expect(await hasViolation(register(0, { email: "a" }), register(1, { email: "a" }))).toBe(false);
  });

  test("can get one if only one has looked, or if they have looked by another column", async () => {
    expect(await hasViolation(register(0, { id: 0 }), register(0))).toBe(true);
    expect(await hasViolation(register(0, { version: 0 }), register(1, { version: 0 }))).toBe(true);
  });

  test("may or may not count the row that DO NOTHING skips as read", async () => {
    expect(await resultsOf(store, flows.joinJob, flows.removeUnusedJob)).toEqual(
      expect.arrayContaining(["[1,1]", "[1,!serialization failure]"]),
    );
  });

  test("never both append after the same last row", async () => {
    const append = (id: number) => () => flows.appendJob(id);
    const results = await resultsOf(store, append(8), append(9));
    expect(results).toContain("[3,8]");
    expect(results).not.toContain("[3,3]");
  });
});

describe("unknown words", () => {
  type Untyped = Record<keyof typeof db, (...given: unknown[]) => PromiseLike<unknown>>;
  const { select, update, insert, delete: remove, transaction } = db as unknown as Untyped;
  const row = { id: 7, rank: 0 };
  const body = (tx: Statements<Tables>) => tx.select("jobs");

  test.each<[string, string, () => PromiseLike<unknown>]>([
    ['unknown operator "gte"', 'Did you mean ">="?', () => select("jobs", { where: { rank: { gte: 0 } } })],
    ['unknown operator "in"', "for IN an array", () => select("jobs", { where: { rank: { in: [0] } } })],
    ["a value other than null", '"<>"', () => select("jobs", { where: { rank: { "is not": 1 } } })],
    ["invalid condition on rank", "a comparison", () => select("jobs", { where: { rank: {} } })],
    ["compares id with undefined", "null", () => remove("jobs", { where: { id: undefined } })],
    ["compares rank with undefined", "null", () => remove("jobs", { where: { rank: { ">": 0, "<": undefined } } })],
    ["condition of delete on jobs is not an object", "where", () => remove("jobs", { where: null })],
    ['unknown option "id"', "{ where: { id: 1 } }", () => remove("jobs", { id: 1 })],
    ['unknown option "type"', "{ where: { id: 1 } }", () => remove("jobs", { type: "a" })],
    ["options of delete on jobs are not an object", '"where"', () => remove("jobs", 1)],
    ['unknown option "order_by"', 'Did you mean "orderBy"?', () => select("jobs", { order_by: "id" })],
    ['unknown sort direction "DESC"', 'Did you mean "desc"?', () => select("jobs", { orderBy: "id DESC" })],
    ["neither a column nor an array", "rank desc", () => select("jobs", { orderBy: { id: "desc" } })],
    ["is not a whole number", "limit: 1", () => select("jobs", { limit: -1 })],
    ['unknown lock mode "for share"', '"for update"', () => select("jobs", { lock: "for share" })],
    ["neither true nor an array", "returning", () => remove("jobs", { returning: "*" })],
    ["not an object of numbers", "add", () => update("jobs", { add: { rank: "1" } })],
    ['unknown conflict action "do update"', "set", () => insert("jobs", row, { onConflict: "do update" })],
    ['unknown option "update"', '"set"', () => insert("jobs", row, { onConflict: { update: {} } })],
    ["updates nothing", "set", () => insert("jobs", row, { onConflict: { where: { id: 7 } } })],
    ["no unique index on rank", "unique", () => insert("jobs", row, { onConflict: { target: ["rank"] } })],
    ['isolation level "READ COMMITTED"', 'Did you mean "read committed"?', () => transaction("READ COMMITTED", body)],
    ['isolation level "function"', '"serializable"', () => transaction(body)],
    ['unknown table "job"', 'Did you mean "jobs"?', () => select("job")],
    ['jobs has no column "rnak"', 'Did you mean "rank"?', () => select("jobs", { orderBy: "rnak desc" })],
    ['jobs has no column "state"', '"owner"', () => update("jobs", { set: { state: 1 } })],
    ['jobs has no column "state"', '"owner"', () => insert("jobs", { ...row, state: 1 })],
  ])("%s is an error that the caller cannot catch", async (sentence, hint, code) => {
    await expect(resultsOf(store, code)).rejects.toMatchObject({
      code: "SYN006",
      message: expect.stringContaining(sentence),
      hint: expect.stringContaining(hint),
    });
  });

  test.each([
    ['defineStore has the unknown option "row"', { row: {} }],
    ["the option unique of defineStore is malformed", { unique: { users: ["email"] } }],
    ['users has no column "mail"', { columns, unique: { users: [["mail"]] } }],
    ['unknown table "job"', { columns, rows: { job: [] } }],
    ['jobs has no column "state"', { columns, rows: { jobs: [{ id: 0, state: 1 }] } }],
  ])("a definition is rejected: %s", (sentence, options) => {
    expect(() => defineStore(options as never)).toThrow(sentence);
  });

  test("a string in place of a number is rejected, since PostgreSQL would convert it", async () => {
    const code = () => select("jobs", { where: { id: "1" } });
    await expect(explored(store, code)).rejects.toThrow('select looks for "1" in jobs.id, which has 1');
  });

  const warningsOf = async (code: () => PromiseLike<unknown>) =>
    (await explored(storeWith(), code)).warnings.filter((each) => each.includes("`columns`"));

  test.each<[string, () => PromiseLike<unknown>]>([
    ["the table job (did you mean jobs?)", () => select("job")],
    ["the column state, which no row of jobs has", () => select("jobs", { where: { state: "new" } })],
    ["(did you mean rank?)", () => update("jobs", { set: { rnak: 1 } })],
  ])("without `columns`, a suspicious name is a warning: %s", async (sentence, code) => {
    expect(await warningsOf(code)).toEqual([expect.stringContaining(sentence)]);
  });

  test("without `columns`, empty tables and optional columns cause no warning", async () => {
    const code = () =>
      select("logs", { where: { level: 1 }, lock: false }).then(() =>
        db.update("jobs", { where: { owner: null }, set: { owner: "me" } }),
      );
    expect(await warningsOf(code)).toEqual([]);
  });
});
