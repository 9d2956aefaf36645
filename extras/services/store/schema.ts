/** Checks the tables and columns that a statement names, against those that are declared or else those that exist. */
import { isRecord, nearMiss, refuse, requireKnown } from "../words.ts";
import { type Changing, type Key, type OnConflict, type Row, type Select, tableOf, termsOf } from "./rows.ts";
import { placeOfIndex, type Server, type Store } from "./state.ts";

/** The options of a store, without the types of its tables. */
export interface Schema extends Pick<Server, "unique" | "commitsAtOnce"> {
  readonly columns?: { readonly [table: string]: readonly string[] };
  readonly rows?: { readonly [table: string]: readonly Row[] };
}

/** Throws SYN006 if the options of a store are malformed or contradict its `columns`. */
export function requireSchema({ columns, rows = {}, unique = {} }: Schema): void {
  const isName = (each: unknown) => typeof each === "string";
  const isIndex = (each: unknown) => Array.isArray(each) && each.length > 0 && each.every(isName);
  requireArrays("columns", columns ?? {}, isName, '{ users: ["id", "email"] }');
  requireArrays("rows", rows, isRecord, "{ users: [{ id: 0 }] }");
  requireArrays("unique", unique, isIndex, '{ users: [["email"]] }');
  if (columns === undefined) return;
  for (const [table, names] of Object.entries(columns))
    if (!names.includes("id")) refuse(`the columns of ${table} do not include id`, "It is the primary key.");
  for (const table of Object.keys({ ...rows, ...unique }))
    requireColumns("defineStore", columns, table, unique[table]?.flat() ?? []);
}

function requireArrays(option: string, given: unknown, isItem: (each: unknown) => boolean, example: string): void {
  if (isRecord(given) && Object.values(given).every((all = []) => Array.isArray(all) && all.every(isItem))) return;
  refuse(`the option ${option} of defineStore is malformed`, `Write \`${option}: ${example}\`.`);
}

function requireColumns(what: string, columns: NonNullable<Schema["columns"]>, table: string, used: string[]): void {
  requireKnown(`${what} names the unknown table`, table, Object.keys(columns));
  for (const column of used) requireKnown(`the table ${table} has no column`, column, columns[table] ?? []);
}

/** Throws SYN006 if a statement names a table, a column or a unique index that the store does not declare. */
export function requireDeclared(schema: Schema, statement: Changing): void {
  const { does, table } = statement;
  const { needed, others, target } = usesOf(statement);
  if (schema.columns) requireColumns(does, schema.columns, table, [...needed, ...others]);
  if (target && placeOfIndex(schema, table, target) < 0)
    refuse(
      `the table ${table} has no unique index on ${target.join(", ")}`,
      "A conflict target must be the primary key, or be listed in the option `unique` of defineStore.",
    );
}

/** Returns the columns of a statement. `needed` are those that make sense only if some row has a value in them. */
function usesOf(statement: Changing) {
  const conflict = statement.does === "insert" && typeof statement.onConflict === "object" ? statement.onConflict : {};
  const clauses: OnConflict & Pick<Select, "orderBy"> = statement.does === "insert" ? conflict : statement;
  const { where = {}, set, add, target, orderBy } = clauses;
  const returning = statement.does !== "select" && statement.returning !== true && statement.returning;
  const tested = Object.keys(where);
  const isNullTest = (column: string) => where[column] === null || "is not" in Object(where[column]);
  return {
    needed: [
      ...tested.filter((column) => !isNullTest(column)),
      ...Object.keys(add ?? {}),
      ...termsOf(orderBy).map(({ column }) => column),
    ],
    others: [...tested, ...Object.keys({ ...set, ...("row" in statement && statement.row) }), ...(returning || [])],
    target,
  };
}

/** Throws SYN006 if a statement looks for `"7"` where a row has 7, or the reverse. PostgreSQL would convert it. */
export function requireSameTypes({ tables }: Store, statement: Changing): void {
  if (statement.does === "insert") return;
  const { does, table, where = {} } = statement;
  for (const [column, condition] of Object.entries(where))
    for (const row of Object.values(tables[table] ?? {})) {
      const stored = row[column];
      const isLookalike = (wanted: unknown) => isScalar(wanted) && wanted !== stored && `${wanted}` === `${stored}`;
      const wanted = isScalar(stored) ? [condition].flat().find(isLookalike) : undefined;
      if (wanted !== undefined)
        refuse(
          `${does} looks for ${JSON.stringify(wanted)} in ${table}.${column}, which has ${JSON.stringify(stored)}`,
          "The store does not convert between strings and numbers. Convert the value in your stand-in.",
        );
    }
}

const isScalar = (value: unknown) => typeof value === "string" || typeof value === "number";

const ADVICE = "The option `columns` of defineStore settles which names exist";

/** Returns warnings about names that are probably misspelled. It cannot be certain, since columns may be optional. */
export function suspicionsOf({ unique }: Schema, { tables, open }: Store, statement: Changing): string[] {
  const { does, table } = statement;
  const written = Object.values(open).flatMap(({ writes }) => Object.entries(writes) as [Key, Row | null][]);
  const knownTables = [...Object.keys({ ...tables, ...unique }), ...written.map(([key]) => tableOf(key))];
  if (!knownTables.includes(table)) {
    const meant = nearMiss(table, knownTables);
    return meant === undefined ? [] : [`${does} names the table ${table} (did you mean ${meant}?). ${ADVICE}`];
  }
  const rows = [
    ...Object.values(tables[table] ?? {}),
    ...written.flatMap(([key, row]) => (row && tableOf(key) === table ? [row] : [])),
  ];
  if (rows.length === 0) return [];
  const known = [...rows.flatMap((row) => Object.keys(row)), ...(unique?.[table]?.flat() ?? [])];
  const { needed, others } = usesOf(statement);
  return [...needed, ...others].flatMap((column) => {
    if (known.includes(column)) return [];
    const meant = nearMiss(column, known);
    if (meant === undefined && !needed.includes(column)) return [];
    const instead = meant === undefined ? "" : ` (did you mean ${meant}?)`;
    return [`${does} names the column ${column}, which no row of ${table} has${instead}. ${ADVICE}`];
  });
}
