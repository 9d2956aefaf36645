/**
 * The state panel of the trace viewer. It shows the state after a step as tables, with a row per field and a column per
 * node for easy comparison. Changed values are highlighted next to their old values. Fields that never change are
 * collapsed. Clicking a field shows it in the lanes, which are the nodes' columns in the sequence diagram.
 *
 * Besides nodes, a state has observers, which keep a history for the properties, and budgets, which count the faults
 * that are left.
 */
import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import { toPrintable } from "../../base/printable.ts";
import { roleOf } from "../../modelling/define/event.ts";
import type { RunPageData, StatePart } from "../page/run-page-data.ts";
import type { PageValuePool } from "../page/value-pool.ts";
import type { BandFields } from "./bands.ts";
import { getRoleColour } from "./colours.ts";
import { listTableFields, type StateTableField } from "./fields.ts";
import { hasInternals, InternalRows } from "./internals.tsx";
import { ShortText, ValueDiff } from "./value.tsx";

interface StateViewProps {
  readonly run: RunPageData;
  readonly values: PageValuePool;
  /** The index of the state in the run. */
  readonly at: number;
}

/** The fields that the lanes show. */
interface BandFieldProps {
  readonly chosen: BandFields;
  readonly choose: (chosen: BandFields) => void;
}

/** A part of the state, with its index in `RunPageData.parts`. */
type StateColumn = StatePart & { readonly place: number };

export function StatePanel({ run, values, at, chosen, choose }: StateViewProps & BandFieldProps) {
  const parts = run.parts.map((part, place) => ({ ...part, place })).filter(({ isHidden }) => !isHidden);
  const nodes = parts.filter(({ kind }) => kind === "node");
  const roles = [...new Set(nodes.map(({ name }) => roleOf(name)))];
  const variables = parts.filter(({ kind }) => kind === "variable");
  // The variables of the specification that the model refines, if any.
  const abstract = parts.filter(({ kind }) => kind === "abstract");
  // The observers that the property reads are shown at the top, and the others in a collapsed section.
  const readObservers = parts.flatMap((part) => (part.isRead ? [{ ...part, name: `observed ${part.name}` }] : []));
  const auxiliary = parts.filter(({ kind, isRead }) => (kind === "observer" && !isRead) || kind === "budget");
  const renderList = (label: string, some: readonly StateColumn[]) =>
    some.length > 0 && <PartTable run={run} values={values} at={at} label={label} parts={some} />;
  return (
    <>
      {renderList("Abstract state", abstract)}
      {renderList("History that the property reads", readObservers)}
      {roles.map((role) => (
        <NodeTable
          key={role}
          run={run}
          values={values}
          at={at}
          role={role}
          chosen={chosen}
          choose={choose}
          columns={nodes.filter(({ name }) => roleOf(name) === role)}
        />
      ))}
      {renderList("State", variables)}
      {auxiliary.length > 0 && (
        <details>
          <summary>{readObservers.length > 0 ? "Other history" : "History"}, and how many faults are left</summary>
          {renderList("Auxiliary state", auxiliary)}
        </details>
      )}
    </>
  );
}

interface NodeTableProps extends StateViewProps, BandFieldProps {
  readonly role: string;
  readonly columns: readonly StateColumn[];
}

function NodeTable({ run, values, at, role, columns, chosen, choose }: NodeTableProps) {
  const places = columns.map(({ place }) => place);
  // `places` is a new array in each render. It is determined by `run` and `role`, which stand in for it below.
  const fields = useMemo(() => listTableFields(values, run.states, places), [run, values, role]);
  const changingFields = fields.filter(({ changes }) => changes);
  const constantFields = fields.filter(({ changes }) => !changes);
  const hasMessages = run.flights.some(({ to }) => columns.some(({ name }) => run.lanes[to] === name));
  const lanes = columns.map(({ name }) => run.lanes.indexOf(name));
  const style = { minWidth: `${(columns.length + 1) * MIN_COLUMN_WIDTH}px`, ...getRoleColour(run, role) };
  const renderRows = (some: readonly StateTableField[]) => (
    <FieldRows
      run={run}
      values={values}
      at={at}
      fields={some}
      columns={columns}
      chosen={chosen[role]?.join(".")}
      choose={(path) => choose({ ...chosen, [role]: path })}
    />
  );
  return (
    <>
      {(changingFields.length > 0 || hasMessages || hasInternals(run, lanes)) && (
        <ScrollFrame label={`State of each ${role}`} at={at}>
          <table class="nodes" style={style}>
            <NodeHeadings run={run} at={at} columns={columns} />
            <tbody>
              {renderRows(changingFields)}
              <InternalRows run={run} at={at} lanes={lanes} />
              {hasMessages && <InFlightRow run={run} at={at} columns={columns} />}
            </tbody>
          </table>
        </ScrollFrame>
      )}
      {constantFields.length > 0 && (
        <details open={run.steps.length === 0}>
          <summary>
            {constantFields.length === 1 ? "1 field" : `${constantFields.length} fields`} of each{" "}
            <ShortText text={role} limit={40} /> that this run does not change
          </summary>
          <ScrollFrame label={`Unchanged fields of each ${role}`}>
            <table class="nodes" style={style}>
              <NodeHeadings run={run} at={0} columns={columns} />
              <tbody>{renderRows(constantFields)}</tbody>
            </table>
          </ScrollFrame>
        </details>
      )}
    </>
  );
}

/** The minimum width of a column, in which a word of 13 letters fits. */
const MIN_COLUMN_WIDTH = 120;

interface ScrollFrameProps {
  readonly label: string;
  /** The selected step. The table scrolls to the column of the node that takes it. */
  readonly at?: number;
  readonly children: preact.ComponentChildren;
}

/** A container that scrolls a wide table horizontally. */
function ScrollFrame({ label, at, children }: ScrollFrameProps) {
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const column = frame.current?.querySelector<HTMLElement>("th.acts");
    if (!frame.current || !column) return;
    const start = column.offsetLeft;
    const end = column.offsetLeft + column.offsetWidth;
    const { scrollLeft, clientWidth } = frame.current;
    // The first column, with the names of the fields, stays in place and covers what is scrolled beneath it.
    const namesWidth = column.parentElement?.querySelector("td")?.offsetWidth ?? 0;
    if (start < scrollLeft + namesWidth || end > scrollLeft + clientWidth)
      frame.current.scrollLeft = Math.max(0, end - clientWidth);
  }, [at]);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the table must be scrollable with the keyboard
    <section ref={frame} class="table" tabIndex={0} aria-label={toPrintable(label)}>
      {children}
    </section>
  );
}

function NodeHeadings({ run, at, columns }: Pick<NodeTableProps, "run" | "at" | "columns">) {
  const lane = run.steps[at - 1]?.lane ?? -1;
  // A step may be in the lane of one of a node's concurrent requests, and then counts as a step of that node.
  const actor = run.requestLanes.find((each) => each.lane === lane)?.node ?? run.lanes[lane];
  return (
    <thead>
      <tr>
        <td />
        {columns.map(({ name }) => (
          <th key={name} scope="col" class={actor === name ? "acts" : ""}>
            <ShortText text={name} limit={40} />
          </th>
        ))}
      </tr>
    </thead>
  );
}

interface FieldRowsProps extends StateViewProps {
  readonly fields: readonly StateTableField[];
  readonly columns: readonly StateColumn[];
  /** The name of the field that the lanes show. */
  readonly chosen: string | undefined;
  readonly choose: (path: readonly string[]) => void;
}

function FieldRows({ run, values, at, fields, columns, chosen, choose }: FieldRowsProps) {
  const before = run.states[Math.max(0, at - 1)] ?? [];
  const after = run.states[at] ?? [];
  return (
    <>
      {fields.map(({ path }) => (
        <tr key={path.join(".")}>
          <th scope="row">
            <button
              type="button"
              class="field"
              title="Show this field in the diagram"
              aria-pressed={path.join(".") === chosen}
              onClick={() => choose(path)}
            >
              <ShortText text={path.length === 0 ? "state" : path.join(" ")} limit={60} />
            </button>
          </th>
          {columns.map(({ name, place }) => (
            <ValueCell
              key={name}
              values={values}
              before={values.getAtPath(before[place], path)}
              after={values.getAtPath(after[place], path)}
            />
          ))}
        </tr>
      ))}
    </>
  );
}

interface ValueCellProps {
  readonly values: PageValuePool;
  readonly before: number | undefined;
  readonly after: number | undefined;
}

function ValueCell({ values, before, after }: ValueCellProps) {
  // Memoise the cell, since most cells do not change between steps.
  return useMemo(() => {
    const value = <ValueDiff values={values} before={before} after={after} />;
    if (before === after) return <td>{value}</td>;
    return <td class="changed">{before === undefined ? <ins>{value}</ins> : value}</td>;
  }, [values, before, after]);
}

/** Up to this many messages to a node are listed at once. More are collapsed. */
const MAX_LISTED_MESSAGES = 3;

function InFlightRow({ run: { flights, lanes }, at, columns }: Pick<NodeTableProps, "run" | "at" | "columns">) {
  const inFlight = flights.filter(({ sentIn, goneIn }) => sentIn <= at && (goneIn === undefined || at < goneIn));
  const renderMessagesTo = (name: string) => {
    const all = inFlight.filter((flight) => lanes[flight.to] === name);
    const items = all.map(({ what, details, from }, number) => (
      <div key={number} title={toPrintable(details, 2000)}>
        <b>
          <ShortText text={what} limit={40} />
        </b>{" "}
        <small>
          <ShortText text={`from ${lanes[from]}`} limit={50} />
        </small>
      </div>
    ));
    if (all.length <= MAX_LISTED_MESSAGES) return items;
    const counts = [...Map.groupBy(all, ({ what }) => what)].map(([what, { length }]) => `${what} × ${length}`);
    return (
      <details>
        <summary>
          <ShortText text={counts.join(", ")} limit={200} />
        </summary>
        {items}
      </details>
    );
  };
  return (
    <tr class="underway">
      <th scope="row">in flight</th>
      {columns.map(({ name }) => (
        <td key={name}>{renderMessagesTo(name)}</td>
      ))}
    </tr>
  );
}

interface PartTableProps extends StateViewProps {
  readonly label: string;
  readonly parts: readonly StateColumn[];
}

/** Shows parts of the state that are not nodes, with one row for each. */
function PartTable({ run, values, at, label, parts }: PartTableProps) {
  const before = run.states[Math.max(0, at - 1)] ?? [];
  const after = run.states[at] ?? [];
  return (
    <ScrollFrame label={label}>
      <table>
        <tbody>
          {parts.map(({ name, place }) => (
            <tr key={name}>
              <th scope="row">
                <ShortText text={name} limit={60} />
              </th>
              <ValueCell values={values} before={before[place]} after={after[place]} />
            </tr>
          ))}
        </tbody>
      </table>
    </ScrollFrame>
  );
}
