/**
 * Builds the table of log slots by node that the HTML page of a counterexample shows. It is computed from the facts
 * that the nodes have recorded along the trace (facts.ts), because the history that the guarantees read does not keep
 * who recorded a fact, nor in which step.
 */
import type { ObserverTable, RecordedEvent } from "synod";
import { type AnyFact, type SlotContent, toIds } from "./facts.ts";
import type { Guarantee, MachineSettings } from "./options.ts";

/** The cell in which a guarantee is violated, as far as it is known. */
interface WrongCell {
  readonly guarantee: Guarantee;
  readonly node?: string | undefined;
  readonly slot?: number | undefined;
}

/** The kinds of lines, in their order within a cell. */
const KINDS = ["stored", "decided", "executed", "snapshot", "discarded"] as const;

/** A line in the cells of a node, from slot `first` up to but not including slot `end`. */
interface GridLine {
  readonly kind: (typeof KINDS)[number];
  readonly first: number;
  readonly end: number;
  readonly step: number;
  readonly text: string;
}

/** The number of slots to show. A longer log would push the state of the nodes off the screen. */
const MAX_SLOTS = 12;

export function buildSlotGrid(
  events: readonly RecordedEvent<AnyFact>[],
  wrongCells: readonly WrongCell[],
  settings: MachineSettings,
): ObserverTable {
  const firstSlot: number = settings.firstSlot;
  const logs = new Map<string, GridColumn>();
  let latest = firstSlot;
  for (const { node, event, step } of events) {
    const log = logs.getOrInsertComputed(node, () => new GridColumn(settings));
    latest = log.add(event, step) ?? latest;
  }
  const end = logs.values().reduce((most, log) => Math.max(most, log.end), firstSlot);
  const from = Math.max(firstSlot, Math.min(latest - MAX_SLOTS / 2, end - MAX_SLOTS));
  const nearby = Array.from({ length: Math.min(MAX_SLOTS, end - from) }, (_, at) => from + at);
  const slots = [...new Set([...nearby, ...wrongCells.flatMap(({ slot }) => slot ?? [])])].sort((a, b) => a - b);
  const buildRow = (slot: number) => {
    const marks = wrongCells.flatMap((each) => (each.slot === slot ? { ...each, node: findColumn(each, events) } : []));
    const cells = [...new Set([...logs.keys(), ...marks.map(({ node }) => node)])].map((node) => ({
      column: node,
      lines: logs.get(node)?.listLinesAt(slot) ?? [],
      violates: marks.flatMap((mark) => (mark.node === node ? mark.guarantee : [])),
    }));
    return { name: `slot ${slot}`, cells: cells.filter(({ lines, violates }) => lines.length + violates.length > 0) };
  };
  const isPart = nearby.length < end - firstSlot;
  const extent = isPart ? `, around slot ${latest}` : slots.length === 0 ? " is empty" : "";
  return { title: `The log${extent}`, rows: slots.map(buildRow) };
}

/**
 * Returns the node in whose column to mark a violation. A request that nobody has submitted is marked at the node that
 * decided it first, which only the events show.
 */
function findColumn({ guarantee, node, slot }: WrongCell, events: readonly RecordedEvent<AnyFact>[]): string {
  const isDecision = ({ event }: RecordedEvent<AnyFact>) => event?.type === "decided" && event.slot === slot;
  return node ?? (guarantee === "integrity" ? events.find(isDecision)?.node : undefined) ?? "no single node";
}

/** What one node has recorded about the slots. */
class GridColumn {
  /** The first slot after all that it has mentioned. */
  end: number;
  private readonly firstSlot: number;
  private readonly hasStorage: boolean;
  private lines: GridLine[] = [];

  constructor({ firstSlot, quorum }: MachineSettings) {
    this.hasStorage = quorum > 0;
    this.firstSlot = firstSlot;
    this.end = firstSlot;
  }

  /** Returns the last slot to which the fact adds a line. Events for other observers are ignored. */
  add(fact: AnyFact, step: number): number | undefined {
    const addLine = (kind: GridLine["kind"], first: number, end: number, text: string) => {
      if (first >= end) return undefined;
      this.lines.push({ kind, first, end, step, text });
      this.end = Math.max(this.end, end);
      return end - 1;
    };
    // An event may be any value, including null.
    switch (fact?.type) {
      case "stored":
        return this.hasStorage
          ? addLine("stored", fact.slot, fact.slot + 1, `stored ${formatIds(fact.id)}`)
          : undefined;
      case "decided":
        return addLine("decided", fact.slot, fact.slot + 1, `decided ${formatIds(fact.id)}`);
      case "executed": {
        const content = fact.id === undefined ? "" : ` ${formatIds(fact.id)}`;
        const refused = fact.refused?.length ? `, refused ${fact.refused.join(", ")}` : "";
        return addLine("executed", fact.first ?? fact.slot, fact.slot + 1, `executed${content}${refused}`);
      }
      case "snapshotted":
        return addLine("snapshot", this.firstSlot, fact.next, "in a snapshot");
      case "restored":
        this.forget(["executed", "snapshot"], fact.next);
        return addLine("snapshot", this.firstSlot, fact.next, "in a restored snapshot");
      case "discarded":
        return addLine("discarded", this.firstSlot, fact.before, "discarded");
      case "truncated":
        this.forget(["stored"], fact.from);
        return undefined;
      case "replaced":
        // A decision stays, since a later one must agree with it.
        this.forget(["stored", "executed", "snapshot", "discarded"], this.firstSlot);
        return undefined;
      default:
        return undefined;
    }
  }

  listLinesAt(slot: number): Pick<GridLine, "text" | "step">[] {
    const all = this.lines.filter(({ first, end }) => first <= slot && slot < end);
    const shown = KINDS.flatMap((kind) => {
      const linesOfKind = all.filter((line) => line.kind === kind);
      // A second execution of a slot is a bug, and so is a second decision unless it is the same.
      if (kind === "executed") return linesOfKind;
      const distinct = linesOfKind.filter(
        ({ text }, at) => linesOfKind.findIndex((other) => other.text === text) === at,
      );
      return kind === "stored" ? linesOfKind.slice(-1) : distinct;
    });
    return shown.map(({ text, step }) => ({ text, step }));
  }

  /** Removes the lines of some kinds from a slot and all later ones. */
  private forget(kinds: readonly GridLine["kind"][], from: number): void {
    this.lines = this.lines
      .map((line) => (kinds.includes(line.kind) && line.end > from ? { ...line, end: from } : line))
      .filter(({ first, end }) => first < end);
  }
}

function formatIds(content: SlotContent): string {
  const ids = toIds(content);
  return ids.length === 0 ? "a no-op" : ids.join(", ");
}
