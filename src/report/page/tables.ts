/**
 * Builds the tables that the page of a run shows for observers. An observer keeps a history of the events that nodes
 * record, and its optional `tabulate` function presents that history as a table. This file calls it for each state of
 * the run, and validates the result.
 */
import { summariseError } from "../../errors.ts";
import type { ObserverTable, RecordedEvent, TableCell, TableRow } from "../../modelling/define/observer-table.ts";
import { listComponentOwners, type System } from "../../modelling/define/system.ts";
import type { Replay } from "../../modelling/trace/replay.ts";
import { requireKind, sameValue } from "../../modelling/values/value.ts";
import type { ObserverTableHistory } from "./run-page-data.ts";

/** Returns the tables of each observer that has `tabulate`. `run` must have been through `addStepHistories`. */
export function buildObserverTables(system: System<unknown>, run: Replay): ObserverTableHistory[] {
  return system.components.flatMap(({ name, tabulate, seesOnly }, component) => {
    if (tabulate === undefined) return [];
    const tables: ObserverTable[] = [];
    let events: readonly RecordedEvent[] = [];
    for (const [step, values] of run.states.entries()) {
      // An observer with `seesOnly` is restricted to the events of that node.
      const newEvents = listRecordedEvents(system, run, step).filter(
        ({ node }) => seesOnly === undefined || node === seesOnly,
      );
      const previous = tables.at(-1);
      if (previous !== undefined && newEvents.length === 0) {
        tables.push(previous);
        continue;
      }
      events = [...events, ...newEvents];
      try {
        tables.push(validateTable(tabulate(values[component], events), step));
      } catch (thrown) {
        // The rest of the page is still of use.
        tables.push({ title: `tabulate of observer ${name} failed: ${summariseError(thrown)}`, rows: [] });
      }
    }
    return poolRows(name, tables, listComponentOwners(system));
  });
}

function listRecordedEvents({ initial, initialEvents }: System<unknown>, { states, steps }: Replay, step: number) {
  if (step > 0) return (steps[step - 1]?.recorded ?? []).map((each): RecordedEvent => ({ ...each, step }));
  return initialEvents?.[initial.findIndex((values) => sameValue(values, states[0]))] ?? [];
}

/** Stores each distinct row once, because most rows stay the same in a step. */
function poolRows(
  name: string,
  tables: readonly ObserverTable[],
  nodes: readonly (string | undefined)[],
): ObserverTableHistory {
  const rows: TableRow[] = [];
  const numbers = new Map<string, number>();
  const internRow = (row: TableRow) => numbers.getOrInsertComputed(JSON.stringify(row), () => rows.push(row) - 1);
  const states = tables.map((table) => ({ title: table.title, rows: table.rows.map(internRow) }));
  const used = new Set(rows.flatMap(({ cells }) => cells.map(({ column }) => column)));
  // The columns that are named after nodes come first, in the order of the nodes.
  const nodeColumns = nodes.flatMap((node) => (node !== undefined && used.has(node) ? node : []));
  return { name, columns: [...new Set([...nodeColumns, ...used])], rows, states };
}

/** Returns a copy that has only the known fields. Throws SYN006 if one of them has the wrong kind. */
function validateTable(table: ObserverTable, lastStep: number): ObserverTable {
  const validateLine = ({ text, step }: TableCell["lines"][number]) => {
    if (step !== undefined && !(Number.isInteger(step) && step >= 0 && step <= lastStep))
      throw new Error(`the step of a line must be a whole number from 0 to ${lastStep}`);
    return { text: requireString("the text of a line", text), ...(step !== undefined && { step }) };
  };
  const validateCell = ({ column, lines, violates = [] }: TableCell): TableCell => {
    const cell = {
      column: requireString("the column of a cell", column),
      lines: requireObjects("lines", lines).map(validateLine),
    };
    requireKind("violates", violates, "a list");
    if (violates.length === 0) return cell;
    return { ...cell, violates: violates.map((each) => requireString("an item of violates", each)) };
  };
  const validateRow = ({ name, cells }: TableRow): TableRow => ({
    name: requireString("the name of a row", name),
    cells: requireObjects("cells", cells).map(validateCell),
  });
  requireKind("its result", table, "an object");
  return { title: requireString("the title", table.title), rows: requireObjects("rows", table.rows).map(validateRow) };
}

function requireString(what: string, text: string): string {
  requireKind(what, text, "a string");
  return text;
}

function requireObjects<Item>(what: string, items: readonly Item[]): readonly Item[] {
  requireKind(what, items, "a list");
  for (const item of items) requireKind(`an item of ${what}`, item, "an object");
  return items;
}
