/**
 * Checks the form of a statement. Errors are thrown in the store's handler, where the caller's code cannot catch them.
 */
import { isRecord, refuse, requireKnown, requireOptions, suggestionFor } from "../words.ts";
import { type Changing, LEVELS, type Level, LOCKS, OPERATORS, type Statement, termsOf } from "./rows.ts";

type Fields = Readonly<Record<string, unknown>>;
type Verb = Changing["does"];

const OPTIONS: Readonly<Record<Verb, readonly string[]>> = {
  select: ["where", "orderBy", "limit", "lock"],
  update: ["where", "set", "add", "returning"],
  insert: ["onConflict", "returning"],
  delete: ["where", "returning"],
};

/** The operators of other database clients. */
const SPELLINGS = new Map(
  Object.entries({ lt: "<", lte: "<=", gt: ">", gte: ">=", ne: "<>", neq: "<>", not: "<>", "!=": "<>", "!==": "<>" }),
);

/**
 * Returns the request for a statement. A request would lose some mistakes, such as an undefined value or an option
 * named `table`, so those are sent in a form that the store refuses.
 */
export function requestFor(does: Verb, fixed: { table: string; row?: object }, options: unknown = {}): object {
  if (!isRecord(options)) return { ...fixed, unknownOption: null };
  const unknownOption = Object.keys(options).find((name) => !OPTIONS[does].includes(name));
  if (unknownOption !== undefined) return { ...fixed, unknownOption };
  const undefinedColumn = [options, options.onConflict]
    .flatMap((each) => (isRecord(each) && isRecord(each.where) ? Object.entries(each.where) : []))
    .find(([, condition]) => hasUndefined(condition))?.[0];
  return undefinedColumn === undefined ? { ...fixed, ...options } : { ...fixed, undefinedColumn };
}

const hasUndefined = (condition: unknown): boolean =>
  condition === undefined || (typeof condition === "object" && Object.values(condition ?? {}).includes(undefined));

/**
 * Returns the statement of a request, and the isolation level of its transaction unless it is standalone. Throws SYN006
 * if the statement is invalid for any table. `begin` repeats the level in the first statement, for traces.
 */
export function validated(does: string, request: object): { statement: Statement; level: Level | undefined } {
  const { transaction, begin: _, table, row, unknownOption, undefinedColumn, ...given } = request as Fields;
  if (transaction !== undefined) requireKnown("a transaction has the unknown isolation level", transaction, LEVELS);
  const level = transaction as Level | undefined;
  if (does === "commit" || does === "rollback") return { statement: { does }, level };
  if (typeof table !== "string") refuse(`${does} has no table`, "Its first argument is the name of a table.");
  if (/\s/.test(table)) refuse(`the table ${table} has a space in its name`, "Write `_` instead.");
  const what = `${does} on ${table}`;
  if (undefinedColumn !== undefined)
    refuse(`${what} compares ${undefinedColumn} with undefined`, "Write null to test for NULL, or omit the column.");
  if (unknownOption === null) requireOptions(what, null, OPTIONS[does as Verb]);
  for (const name of unknownOption === undefined ? Object.keys(given) : [String(unknownOption)])
    requireOption(what, name, OPTIONS[does as Verb]);
  if (does === "insert" && !(isRecord(row) && ["string", "number"].includes(typeof row.id)))
    refuse(`a row of ${table} has no id`, "The primary key `id` is a number or a string.");
  // `lock: isLocking && "for update"` omits the option. A condition is never omitted that way: it would match all rows.
  const options = Object.fromEntries(
    Object.entries(given).filter(([name, value]) => name === "where" || (value !== false && value !== null)),
  );
  requireWhere(what, options.where);
  requireAssignments(what, table, options);
  requireShape(what, options);
  requireOnConflict(what, table, options.onConflict);
  return { statement: { does, table, ...(does === "insert" && { row }), ...options } as Statement, level };
}

function requireOption(what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return;
  const example = known.includes("where") ? " A condition is written `{ where: { id: 1 } }`." : "";
  refuse(`${what} has the unknown option "${name}"`, `${suggestionFor(name, known)}${example}`);
}

const isValue = (value: unknown) => value === null || ["string", "number", "boolean"].includes(typeof value);
const areNames = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.length > 0 && value.every((each) => typeof each === "string");

function requireWhere(what: string, where: unknown = {}): void {
  if (!isRecord(where)) refuse(`the condition of ${what} is not an object`, "Write `where: { id: 1 }`.");
  for (const [column, condition] of Object.entries(where)) {
    if (isRecord(condition)) for (const operator of Object.keys(condition)) requireOperator(what, column, operator);
    if (isRecord(condition) && (condition["is not"] ?? null) !== null)
      refuse(`${what} tests ${column} with "is not" for a value other than null`, 'Did you mean "<>"?');
    const operands = isRecord(condition) ? Object.values(condition) : [condition].flat();
    if (!operands.every(isValue) || (isRecord(condition) && operands.length === 0))
      refuse(
        `${what} has an invalid condition on ${column}`,
        'A condition is a string, number, boolean or null, an array of those, or a comparison such as { ">": 0 }.',
      );
  }
}

function requireOperator(what: string, column: string, operator: string): void {
  if (OPERATORS.includes(operator)) return;
  const meant = SPELLINGS.get(operator.replace("$", ""));
  refuse(
    `${what} compares ${column} with the unknown operator "${operator}"`,
    meant === undefined
      ? `${suggestionFor(operator, OPERATORS)} For = write the value itself, and for IN an array.`
      : `Did you mean "${meant}"?`,
  );
}

function requireAssignments(what: string, table: string, { set = {}, add = {} }: Fields): void {
  if (!isRecord(set)) refuse(`set of ${what} is not an object`, "Write `set: { left: 0 }`.");
  if (!isRecord(add) || !Object.values(add).every(Number.isFinite))
    refuse(`add of ${what} is not an object of numbers`, "Write `add: { left: -1 }`.");
  if ("id" in set || "id" in add)
    refuse(`an update changes the id of a row of ${table}`, "Delete the row, and insert another.");
}

/** Checks the options that determine which rows and columns are returned. */
function requireShape(what: string, { orderBy = "id", limit = 0, lock, returning = true }: Fields): void {
  if (lock !== undefined) requireKnown(`${what} has the unknown lock mode`, lock, LOCKS);
  if (typeof limit !== "number" || limit < 0 || Math.floor(limit) !== limit)
    refuse(`the limit of ${what} is not a whole number`, "Write `limit: 1`.");
  if (returning !== true && !areNames(returning))
    refuse(`returning of ${what} is neither true nor an array of columns`, 'Write `returning: ["id"]`.');
  if (typeof orderBy !== "string" && !areNames(orderBy))
    refuse(`orderBy of ${what} is neither a column nor an array of columns`, 'Write `orderBy: ["rank desc", "id"]`.');
  for (const { direction } of termsOf(orderBy))
    requireKnown(`${what} has the unknown sort direction`, direction, ["asc", "desc"]);
}

function requireOnConflict(what: string, table: string, onConflict: unknown): void {
  if (onConflict === undefined || onConflict === "do nothing") return;
  if (!isRecord(onConflict))
    refuse(
      `${what} has the unknown conflict action ${JSON.stringify(onConflict)}`,
      'Write "do nothing", or for DO UPDATE an object such as `{ set: { version: 3 } }`.',
    );
  requireOptions(`onConflict of ${what}`, onConflict, ["target", "set", "add", "where"]);
  const { target = ["id"], set, add, where } = onConflict;
  if (!areNames(target)) refuse(`the conflict target of ${what} is not an array of columns`, 'Write `target: ["id"]`.');
  if (where !== undefined && set === undefined && add === undefined)
    refuse(`onConflict of ${what} has a condition but updates nothing`, "Add `set` or `add`, or remove `where`.");
  requireWhere(what, where);
  requireAssignments(what, table, onConflict);
}
