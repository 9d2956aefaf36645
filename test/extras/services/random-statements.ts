/** Generates random statements for the store, and interleavings of them. */
import * as fc from "fast-check";
import { type Changing, LEVELS, type Level, LOCKS, type Statement } from "../../../extras/services/store/rows.ts";
import { type Interleaving, isStandalone, type Mode, ROWS } from "./interleavings.ts";

type Parts = fc.Arbitrary<object>;

const weighted = (...options: readonly (readonly [weight: number, arbitrary: Parts])[]): Parts =>
  fc.oneof(...options.map(([weight, arbitrary]) => ({ weight, arbitrary })));
const merged = (...parts: readonly Parts[]): Parts => fc.tuple(...parts).map((all) => Object.assign({}, ...all));
const nothing = fc.constant({});

const id = fc.integer({ min: 0, max: ROWS });
const v = fc.integer({ min: 0, max: 2 });
const comparison = (value: fc.Arbitrary<number | null>) =>
  fc.dictionary(fc.constantFrom("<", "<=", ">", ">=", "<>"), value, { minKeys: 1, maxKeys: 2 });
const ofU = fc.oneof(comparison(fc.option(id)), fc.constantFrom(null, { "is not": null }));
const where = fc.record({
  where: weighted(
    [4, fc.record({ id })],
    [1, fc.record({ id: fc.uniqueArray(id, { minLength: 2, maxLength: 2 }) })],
    [2, fc.record({ v })],
    [1, fc.record({ u: id })],
    [1, fc.record({ id, v })],
    [2, nothing],
    [2, fc.record({ v: comparison(v) })],
    [1, fc.record({ id, v: comparison(v) })],
    [1, fc.record({ id: comparison(id) })],
    [1, fc.record({ u: ofU })],
  ),
});
const table = fc.constantFrom("t", "t", "t", "t", "t", "s");
const does = (what: Changing["does"]) => fc.record({ does: fc.constant(what), table });
const lock = fc.record({ lock: fc.constantFrom(...LOCKS) });
const limit = fc.record({ limit: fc.constantFrom(1, 2) });
const orderBy = fc.record({
  orderBy: fc.constantFrom<unknown>("id desc", "v", "v desc", "u asc", "u desc", ["v", "id desc"], ["v desc", "u"]),
});
const shape = weighted([4, nothing], [1, limit], [1, orderBy], [3, merged(orderBy, limit)]);
const returning = weighted([1, nothing], [1, fc.record({ returning: fc.constantFrom<unknown>(true, ["v", "u"]) })]);
const change = weighted(
  [3, fc.record({ set: fc.record({ v }) })],
  [2, fc.record({ add: fc.record({ v: fc.constant(1) }) })],
  [1, fc.record({ set: fc.record({ u: fc.option(id) }) })],
);
const insert = merged(does("insert"), fc.record({ row: fc.record({ id, v, u: fc.option(id) }) }), returning);
const target = weighted([2, nothing], [1, fc.constant({ target: ["u"] })]);
const guard = weighted([1, nothing], [1, fc.record({ where: fc.record({ v: comparison(v) }) })]);

const statement = weighted(
  [5, merged(does("select"), where, shape)],
  [4, merged(does("select"), where, shape, lock)],
  [5, merged(does("update"), where, change, returning)],
  [2, merged(does("delete"), where, returning)],
  [1, insert],
  [1, merged(insert, fc.record({ onConflict: fc.oneof(fc.constant("do nothing"), target) }))],
  [3, merged(insert, fc.record({ onConflict: merged(target, change, guard) }))],
) as fc.Arbitrary<Statement>;

const ending = fc.constantFrom("commit", "commit", "commit", "commit", "rollback").map((end) => ({ does: end }));

function programOf(mode: Mode): fc.Arbitrary<Statement[]> {
  const statements = fc.array(statement, { minLength: 1, maxLength: 3 });
  return isStandalone(mode) ? statements : fc.tuple(statements, ending).map(([all, end]) => [...all, end]);
}

const scheduled = (modes: fc.Arbitrary<Mode[]>): fc.Arbitrary<Interleaving> =>
  modes.chain((levels) =>
    fc.record({
      levels: fc.constant(levels),
      programs: fc.tuple(...levels.map((mode) => programOf(mode).map((all) => lockable(all, mode, levels)))),
      turns: fc.array(fc.nat(levels.length - 1), { minLength: 12, maxLength: 12 }),
    }),
  );

const modeOf = (level?: Level) => fc.constantFrom<Mode>(...(level ? [level] : LEVELS));

/** Generates two or three transactions at the given isolation level, or at mixed levels if none is given. */
export const transactions = (level?: Level) => scheduled(fc.array(modeOf(level), { minLength: 2, maxLength: 3 }));

/** Generates the same, except that in half of the cases one or two of the clients run standalone statements. */
export function interleavings(level?: Level): fc.Arbitrary<Interleaving> {
  const standalone = fc.constantFrom<Mode>("standalone", "held", "held");
  const third = fc.array(fc.oneof(modeOf(level), standalone), { maxLength: 1 });
  const mixed = fc.tuple(modeOf(level), standalone, third).map(([first, second, more]) => [first, second, ...more]);
  const any = fc.oneof(transactions(level), scheduled(mixed));
  return fc.oneof(any, fc.tuple(any, fc.nat(1), wideUpdate).map(contended));
}

const wideUpdate = merged(
  fc.constant({ does: "update", table: "t" }),
  fc.record({ where: fc.constantFrom({}, { id: [0, 1] }, { id: [1, 2] }) }),
  fc.constantFrom<object>({ add: { v: 1 } }, { set: { v: 2 } }, { set: { u: null } }),
) as fc.Arbitrary<Statement>;

/** Lets one client begin by locking several rows, since few statements would wait otherwise. */
function contended([{ levels, programs, turns }, client, first]: [Interleaving, number, Statement]): Interleaving {
  return {
    levels,
    programs: programs.map((program, tx) => (tx === client ? [first, ...program.slice(1)] : program)),
    turns: [client, 1 - client, ...turns],
  };
}

/**
 * If a third client runs at read committed, PostgreSQL can make a doomed `SELECT … FOR UPDATE` wait for the next writer
 * of the row. In the store, it fails immediately.
 */
function lockable(program: Statement[], mode: Mode, all: readonly Mode[]): Statement[] {
  const readsCommitted = (each: Mode) => each === "read committed" || isStandalone(each);
  if (all.length < 3 || readsCommitted(mode) || !all.some(readsCommitted)) return program;
  return program.map((each) => {
    if (each.does !== "select") return each;
    const { lock: _, ...unlocked } = each;
    return unlocked;
  });
}

/** Returns the names of the features that a statement uses. */
export function featuresOf(used: Statement, mode: Mode): string[] {
  if (used.does === "commit" || used.does === "rollback") return [];
  const select = used.does === "select" ? used : undefined;
  const conflict = used.does === "insert" && typeof used.onConflict === "object" ? used.onConflict : undefined;
  const conditions = Object.values(used.does === "insert" ? {} : (used.where ?? {}));
  const updates = conflict?.set ?? conflict?.add;
  const features = {
    "any statement": true,
    comparison: conditions.some((each) => typeof each === "object" && each !== null && !Array.isArray(each)),
    [`${used.does} returning`]: "returning" in used,
    [`order by${select?.limit ? ", limit" : ""}${select?.lock ? `, ${select.lock}` : ""}`]: select?.orderBy,
    [`do update${conflict?.where ? " where" : ""}`]: updates,
    "do nothing on a target": conflict && !updates,
    [mode]: isStandalone(mode),
  };
  return Object.entries(features).flatMap(([name, isUsed]) => (isUsed ? [name] : []));
}
