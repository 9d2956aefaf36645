/**
 * Runs random interleavings of transactions on both PostgreSQL and the store. PostgreSQL's behaviour must be one that
 * the store allows. Only the store states that agree with the server so far are kept.
 */
import fc from "fast-check";
import { Failure, later } from "../../services/outcome.ts";
import type { Level, Statement } from "../../services/store/rows.ts";
import type { Server, Store } from "../../services/store/state.ts";
import { execute } from "../../services/store/store.ts";

export interface Interleaving {
  readonly levels: readonly Level[];
  /** The statements that each transaction runs before it ends. */
  readonly programs: readonly (readonly Statement[])[];
  /** The schedule of transactions. If one is blocked or has ended, its turn passes to the next. */
  readonly turns: readonly number[];
}

export const TABLES = ["t", "s"];
const unique = { t: [["u"]], s: [["u"]] };
/** The initial number of rows in each table. Each row has `v` set to 0 and `u` set to its number. */
export const ROWS = 3;

const id = fc.integer({ min: 0, max: ROWS });
const v = fc.integer({ min: 0, max: 2 });
const where = fc.oneof(
  { weight: 4, arbitrary: fc.record({ id }) },
  { weight: 1, arbitrary: fc.record({ id: fc.uniqueArray(id, { minLength: 2, maxLength: 2 }) }) },
  { weight: 2, arbitrary: fc.record({ v }) },
  { weight: 1, arbitrary: fc.record({ u: id }) },
  { weight: 1, arbitrary: fc.record({ id, v }) },
  { weight: 1, arbitrary: fc.constant({}) },
);
const lock = fc.constantFrom("for update" as const, "for update skip locked" as const);
const limit = fc.constantFrom(1, 2);
const table = fc.constantFrom("t", "t", "t", "t", "t", "s");
const select = fc.record({ does: fc.constant("select"), table, where });
const change = fc.oneof(
  { weight: 3, arbitrary: fc.record({ set: fc.record({ v }) }) },
  { weight: 2, arbitrary: fc.record({ add: fc.record({ v: fc.constant(1) }) }) },
  { weight: 1, arbitrary: fc.record({ set: fc.record({ u: fc.option(id) }) }) },
);
const statement: fc.Arbitrary<Statement> = fc.oneof(
  { weight: 4, arbitrary: select },
  { weight: 1, arbitrary: fc.tuple(select, limit).map(([of, most]) => ({ ...of, limit: most })) },
  { weight: 2, arbitrary: fc.tuple(select, lock).map(([of, how]) => ({ ...of, lock: how })) },
  { weight: 1, arbitrary: fc.tuple(select, lock, limit).map(([of, how, most]) => ({ ...of, lock: how, limit: most })) },
  {
    weight: 5,
    arbitrary: fc
      .tuple(table, where, change)
      .map(([name, of, to]) => ({ does: "update", table: name, where: of, ...to })),
  },
  { weight: 2, arbitrary: fc.record({ does: fc.constant("delete"), table, where }) },
  {
    weight: 2,
    arbitrary: fc.record(
      {
        does: fc.constant("insert"),
        table,
        row: fc.record({ id, v, u: fc.option(id) }),
        onConflict: fc.constant("do nothing"),
      },
      { requiredKeys: ["does", "table", "row"] },
    ),
  },
) as fc.Arbitrary<Statement>;

const ending: fc.Arbitrary<Statement> = fc
  .constantFrom("commit", "commit", "commit", "commit", "rollback")
  .map((does) => ({ does }));

/** Generates two or three transactions at the given isolation level, or at mixed levels if none is given. */
export const interleavings = (level?: Level): fc.Arbitrary<Interleaving> =>
  fc
    .integer({ min: 2, max: 3 })
    .chain((size) =>
      fc.record({
        levels: fc.array(
          level ? fc.constant(level) : fc.constantFrom<Level>("read committed", "repeatable read", "serializable"),
          { minLength: size, maxLength: size },
        ),
        programs: fc.array(
          fc.tuple(fc.array(statement, { minLength: 1, maxLength: 3 }), ending).map(([all, end]) => [...all, end]),
          { minLength: size, maxLength: size },
        ),
        turns: fc.array(fc.nat(size - 1), { minLength: 12, maxLength: 12 }),
      }),
    )
    .map((each) =>
      level
        ? each
        : {
            ...each,
            programs: each.programs.map((program, tx) => program.map((one) => unlocked(one, each.levels[tx]))),
          },
    );

/**
 * When read committed transactions are also running, PostgreSQL makes a doomed `SELECT … FOR UPDATE` wait for the next
 * writer of the row. In the store, it fails immediately.
 */
function unlocked(statement: Statement, level: Level | undefined): Statement {
  if (statement.does !== "select" || level === "read committed") return statement;
  const { lock: _, ...rest } = statement;
  return rest;
}

/** The results of completed statements, by transaction. */
export type Answers = Readonly<Record<number, string>>;

/** The database that the store is compared with. */
export interface Served {
  begin(levels: readonly Level[]): Promise<void>;
  /** Runs a statement and returns the completed results once all other statements are blocked on a lock. */
  run(transaction: number, statement: Statement): Promise<Answers>;
  /** Cleans up the transactions that a case has left open. */
  abandon(): Promise<void>;
}

/** Returns the first difference, or undefined if there is none. */
export async function differenceIn(interleaving: Interleaving, server: Served): Promise<string | undefined> {
  const { levels, programs, turns } = interleaving;
  const transcript: string[] = [];
  const at = programs.map(() => 0);
  const waiting = new Map<number, Statement>();
  let states: readonly Store[] = [firstState()];
  await server.begin(levels);
  for (let turn = 0; ; turn++) {
    const ready = programs.flatMap((program, tx) => ((at[tx] ?? 0) < program.length && !waiting.has(tx) ? [tx] : []));
    const tx = ready.find((each) => each >= (turns[turn] ?? 0)) ?? ready[0];
    if (tx === undefined) return undefined;
    const next = programs[tx]?.[at[tx] ?? 0] as Statement;
    at[tx] = (at[tx] ?? 0) + 1;
    const pending = new Map([...waiting, [tx, next]]);
    const answers = await server.run(tx, next);
    const ways = states.flatMap((state) => waysOf(state, pending, levels));
    states = distinct(ways.filter((way) => textOf(way.answers) === textOf(answers)).map(({ state }) => state));
    const line = `${tx} ${textOf(next)}`;
    if (states.length === 0) {
      const own = distinct(ways.map((way) => way.answers)).map(textOf);
      await server.abandon();
      return [...transcript, line, `  server ${textOf(answers)}`, ...own.map((each) => `  store  ${each}`)].join("\n");
    }
    transcript.push(`${line}  ${textOf(answers)}`);
    waiting.set(tx, next);
    for (const [ended, answer] of Object.entries(answers)) {
      waiting.delete(Number(ended));
      // After a failure, one more statement is enough to show that the rest fail too.
      const { length } = programs[Number(ended)] ?? [];
      if (answer.startsWith("!")) at[Number(ended)] = Math.max(at[Number(ended)] ?? 0, Number(length) - 2);
    }
  }
}

export function firstState(): Store {
  const rows = Array.from({ length: ROWS }, (_, row) => [row, { id: row, v: 0, u: row }]);
  return {
    tables: Object.fromEntries(TABLES.map((name) => [name, Object.fromEntries(rows)])),
    open: {},
    failed: [],
    past: [],
  };
}

interface Way {
  readonly state: Store;
  readonly pending: ReadonlyMap<number, Statement>;
  readonly answers: Answers;
}

/** Returns every possible outcome in which each statement has either completed or is blocked on a lock. */
export function waysOf(state: Store, pending: Way["pending"], levels: readonly Level[]): Way[] {
  const settled: Way[] = [];
  const seen = new Set<string>();
  const left: Way[] = [{ state, pending, answers: {} }];
  for (let way = left.pop(); way !== undefined; way = left.pop()) {
    const key = textOf([way.state, way.answers]);
    if (seen.has(key)) continue;
    seen.add(key);
    const next = [...way.pending].flatMap(([tx, statement]) => stepsOf(way as Way, tx, statement, levels));
    if (next.length === 0) settled.push(way);
    left.push(...next);
  }
  return settled;
}

function stepsOf({ state, pending, answers }: Way, tx: number, statement: Statement, levels: readonly Level[]): Way[] {
  const before = textOf(state);
  return outcomesOf((choose) => {
    const after = structuredClone(state);
    const answer = answerOf(() =>
      execute(after, { connection: `${tx}`, level: levels[tx] as Level, statement }, { unique, choose }),
    );
    if (answer === undefined) return textOf(after) === before ? [] : [{ state: after, pending, answers }];
    const rest = new Map([...pending].filter(([other]) => other !== tx));
    return [{ state: after, pending: rest, answers: { ...answers, [tx]: answer } }];
  }).flat();
}

/** Runs a function once for every combination of its choices. */
export function outcomesOf<T>(run: (choose: Server["choose"]) => T): T[] {
  const outcomes: T[] = [];
  const taken: number[] = [];
  do {
    let nth = 0;
    const sizes: number[] = [];
    outcomes.push(
      run((options) => {
        sizes.push(options.length);
        taken[nth] ??= 0;
        return options[taken[nth++] as number] as (typeof options)[number];
      }),
    );
    while (taken.length > 0 && (taken.at(-1) ?? 0) + 1 >= (sizes[taken.length - 1] ?? 0)) taken.pop();
    if (taken.length > 0) taken.push((taken.pop() ?? 0) + 1);
  } while (taken.length > 0);
  return outcomes;
}

function answerOf(run: () => ReturnType<typeof execute>): string | undefined {
  try {
    const answer = run();
    return answer === later ? undefined : textOf(answer ?? "ended");
  } catch (failure) {
    if (failure instanceof Failure) return `!${failure.message}`;
    throw failure;
  }
}

/** Serializes a value independently of the order of its fields. */
export function textOf(value: unknown): string {
  if (typeof value !== "object" || value === null) return `${value}`;
  if (Array.isArray(value)) return `[${value.map(textOf)}]`;
  const fields = Object.entries(value).map(([name, each]) => `${name}:${textOf(each)}`);
  return `{${fields.sort()}}`;
}

export const distinct = <T>(all: readonly T[]): T[] => [...new Map(all.map((each) => [textOf(each), each])).values()];
