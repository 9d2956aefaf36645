// Checks serializability without a server: the committed transactions must be equivalent to some serial order.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Key, type Statement, tableOf } from "../../../extras/services/store/rows.ts";
import type { Store } from "../../../extras/services/store/state.ts";
import { type Answers, firstState, type Interleaving, textOf, waysOf } from "./interleavings.ts";
import { transactions } from "./random-statements.ts";
import { rare } from "./rare.ts";

interface Run {
  readonly state: Store;
  /** The results of each transaction's statements. */
  readonly answers: readonly (readonly string[])[];
  /** Whether a transaction took a key or unique value that a concurrent transaction had freed. */
  readonly reusesKey: boolean;
}

/**
 * A uniqueness check sees changes that are not in the snapshot, and PostgreSQL does not track it as a read. A
 * transaction can therefore see both a deleted row and its own row with the same key (see store.ci.test.ts).
 */
function hasReusedKey({ open }: Store): boolean {
  return Object.values(open).some(({ writes, old }) =>
    Object.entries(writes).some(([key, own]) =>
      Object.entries(old).some(([oldKey, { row }]) => {
        if (!own || !row || tableOf(key as Key) !== tableOf(oldKey as Key)) return false;
        return own.id === row.id || (own.u !== null && own.u === row.u);
      }),
    ),
  );
}

/** Runs an interleaving with one of the store's possible behaviours. */
function run({ levels, programs, turns }: Interleaving, pick: (ways: number) => number): Run {
  let state = firstState();
  let pending: ReadonlyMap<number, Statement> = new Map();
  const answers: string[][] = programs.map(() => []);
  const at = programs.map(() => 0);
  let reusesKey = false;
  for (let turn = 0; ; turn++) {
    const ready = programs.flatMap((program, tx) => {
      const hasFailed = answers[tx]?.at(-1)?.startsWith("!");
      return hasFailed || pending.has(tx) || at[tx] === program.length ? [] : [tx];
    });
    const tx = ready.find((each) => each >= (turns[turn] ?? 0)) ?? ready[0];
    if (tx === undefined) return { state, answers, reusesKey };
    const next = programs[tx]?.[at[tx] ?? 0] as Statement;
    at[tx] = (at[tx] ?? 0) + 1;
    const ways = waysOf(state, new Map([...pending, [tx, next]]), levels);
    const way = ways[pick(ways.length)];
    if (way === undefined) throw new Error("nothing can happen");
    ({ state, pending } = way);
    reusesKey ||= hasReusedKey(state);
    for (const [ended, answer] of Object.entries(way.answers as Answers)) answers[Number(ended)]?.push(answer);
  }
}

function* ordersOf(all: readonly number[]): Generator<readonly number[]> {
  if (all.length === 0) yield [];
  for (const first of all) for (const rest of ordersOf(all.filter((each) => each !== first))) yield [first, ...rest];
}

function* always(choice: number): Generator<number, undefined> {
  for (;;) yield choice;
}

/**
 * Replaces the statements that can see results that no serial order produces, in PostgreSQL too: those that skip locked
 * rows, and inserts that leave a conflicting row unchanged, whose read of that row is not always tracked. It also
 * breaks ties, so that a serial run has only one result.
 */
function serializing(statement: Statement): Statement {
  if (statement.does === "select") {
    const { lock, orderBy } = statement;
    return { ...statement, ...(lock && { lock: "for update" }), ...(orderBy && { orderBy: [orderBy, "id"].flat() }) };
  }
  if (statement.does !== "insert") return statement;
  const { onConflict, ...plain } = statement;
  if (typeof onConflict !== "object" || !(onConflict.set ?? onConflict.add)) return plain;
  const { where: _, ...unconditional } = onConflict;
  return { ...plain, onConflict: unconditional };
}

const cases = 2_000;

test("committed serializable transactions are equivalent to some serial order", { timeout: 3_600_000 }, async () => {
  const chances = fc.iterator(fc.nat(), { minLength: Number.POSITIVE_INFINITY });
  const property = fc.property(transactions("serializable"), chances, (interleaving, chance) => {
    const { levels, turns } = interleaving;
    const programs = interleaving.programs.map((program) => program.map(serializing));
    const pick = (ways: number) => Number(chance.next().value) % ways;
    const { state, answers, reusesKey } = run({ levels, programs, turns }, pick);
    fc.pre(!reusesKey);
    const kept = programs.flatMap((program, tx) =>
      program.at(-1)?.does === "commit" && answers[tx]?.at(-1) === "ended" ? [tx] : [],
    );
    const isLike = (order: readonly number[]) => {
      const programsInOrder = order.map((tx) => programs[tx] ?? []);
      const serial = run({ levels, programs: programsInOrder, turns: [] }, () => 0);
      const seen = textOf([serial.state.tables, serial.answers]);
      return seen === textOf([state.tables, order.map((tx) => answers[tx])]);
    };
    expect([...ordersOf(kept)].some(isLike), textOf(answers)).toBe(true);
  });
  // 0 always picks the first alternative, and 59 always picks the last of up to six.
  const examples = [0, 59].flatMap((choice) =>
    rare
      .filter(({ levels }) => levels.every((level) => level === "serializable"))
      .map((each): [Interleaving, Generator<number, undefined>] => [each, always(choice)]),
  );
  await fc.assert(property, { numRuns: cases, seed: 1, examples });
});
