/**
 * The table that an observer may contribute to the HTML page of a run. The page's browser code imports these types too.
 */
import type { Address } from "./event.ts";

/** An event that a node has recorded in a step. Step 0 stands for the `start` handlers. */
export interface RecordedEvent<Recorded = unknown> {
  readonly step: number;
  readonly node: Address;
  readonly event: Recorded;
}

/** What the page shows of an observer after a step. All strings are plain text. */
export interface ObserverTable {
  readonly title: string;
  readonly rows: readonly TableRow[];
}

export interface TableRow {
  readonly name: string;
  /** Empty cells may be left out. */
  readonly cells: readonly TableCell[];
}

export interface TableCell {
  /** The heading of its column. Columns that are named after nodes come first, in the order of the nodes. */
  readonly column: string;
  /** The lines of text in the cell. A line that has a `step` links to that step. */
  readonly lines: readonly { readonly text: string; readonly step?: number }[];
  /** The names of the properties that are violated in this cell. */
  readonly violates?: readonly string[];
}
