/**
 * Lays out the sequence diagram, with a row for the initial state, a row per step and a column per lane. Row heights
 * are estimated from the text rather than measured, because most rows of a long run are never rendered.
 */
import type { Flight, Picture } from "../report/page/picture.ts";
import { brokenIn } from "./landmarks.ts";

/** Runs with at most this many states have no overview. */
export const FEW = 30;

/** The minimum and maximum width of a lane. */
const NARROWEST = 46;
const WIDEST = 72;
/** The spacing between the bars of violated properties. */
export const BAR = 7;
/** The padding and line height of a row. */
const PADDING = 10;
const LINE = 16.5;
/** The average character width of the small text in a row. */
const LETTER = 6.7;
/** The maximum number of lines per text. The full text is shown in the state panel. */
const MOST_LINES = 2;
/** The height of the arrow for a message that is never delivered. */
const DROP = 15;

export interface Widths {
  readonly lane: number;
  /** The total width of the diagram, including the bars of violated properties. */
  readonly all: number;
}

export function widthsOf(picture: Picture, room: number): Widths {
  const lanes = picture.lanes.length;
  const broken = brokenIn(picture).length;
  const bars = broken === 0 ? 0 : (broken + 1) * BAR;
  const lane = Math.max(NARROWEST, Math.min(WIDEST, Math.floor((room - bars) / Math.max(1, lanes))));
  return { lane, all: lanes * lane + bars };
}

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** The arrow for a message, from where it is sent to where it is delivered or lost. */
export interface Arrow {
  readonly from: Point;
  readonly to: Point;
  readonly kind: "arrives" | "is lost" | "is dropped" | "is duplicated" | "travels";
  /** The range of rows that the arrow spans. */
  readonly first: number;
  readonly last: number;
  readonly flight: number;
}

/** Estimates the height of a row from its tag count, its text and the available width. */
export function rowHeight(tags: number, texts: readonly string[], room: number): number {
  const lines = texts.map((text) => Math.min(MOST_LINES, Math.ceil((text.length * LETTER) / room)));
  return PADDING + LINE * Math.max(2, 1 + tags + lines.reduce((sum, each) => sum + each, 0));
}

export class Places {
  /** The width of a lane. */
  readonly width: number;
  private readonly picture: Picture;
  /** The top offset of each row, followed by the bottom of the last row. */
  private readonly tops: readonly number[];

  constructor(picture: Picture, width: number, heights: readonly number[]) {
    this.picture = picture;
    this.width = width;
    const tops = [0];
    for (const height of heights) tops.push((tops.at(-1) ?? 0) + height);
    this.tops = tops;
  }

  top(row: number): number {
    return this.tops[Math.max(0, Math.min(row, this.tops.length - 1))] ?? 0;
  }

  isLast(row: number): boolean {
    return row + 2 === this.tops.length;
  }

  /** Returns the row at a vertical offset. */
  rowAt(height: number): number {
    let low = 0;
    let high = this.tops.length - 2;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if (this.top(middle) <= height) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  x(lane: number): number {
    return (lane + 0.5) * this.width;
  }

  y(row: number): number {
    return (this.top(row) + this.top(row + 1)) / 2;
  }

  /** Returns the point at which an in-flight message is lost or duplicated. */
  between({ from, to }: Flight, row: number): Point {
    const a = this.x(from);
    const b = this.x(to);
    return { x: a === b ? a + this.width / 3 : (a + b) / 2, y: this.y(row) };
  }

  arrows(): Arrow[] {
    const { steps, flights } = this.picture;
    const ended = steps.flatMap((step, at): Arrow[] => {
      const flight = step.flight === undefined ? undefined : flights[step.flight];
      if (flight === undefined || step.flight === undefined) return [];
      const row = at + 1;
      const kind = step.kind === "lose" ? "is lost" : step.kind === "duplicate" ? "is duplicated" : "arrives";
      const to = kind === "arrives" ? { x: this.x(step.lane ?? flight.to), y: this.y(row) } : this.between(flight, row);
      return [{ from: this.origin(flight), to, kind, first: flight.sentIn, last: row, flight: step.flight }];
    });
    return [...ended, ...this.dropped(), ...this.travelling()];
  }

  /** Returns the start of an arrow: the sender or, for a duplicate, the point where it was duplicated. */
  private origin(flight: Flight): Point {
    const sender = this.picture.steps[flight.sentIn - 1];
    if (sender?.kind === "duplicate") return this.between(flight, flight.sentIn);
    return { x: this.x(flight.from), y: this.y(flight.sentIn) };
  }

  /** Returns the arrows of the messages that a cut link or the end of a connection drops. */
  private dropped(): Arrow[] {
    return this.picture.flights.flatMap((flight, number): Arrow[] => {
      const { sentIn: first, goneIn: last, isDropped } = flight;
      if (!isDropped || last === undefined) return [];
      // The arrow ends at the edge of the receiver's lane, and clear of the symbol of the step.
      const x = this.x(flight.to) + ((flight.from < flight.to ? -1 : 1) * this.width) / 2;
      const to = { x, y: this.y(last) + (first === last ? DROP : -DROP) };
      return [{ from: this.origin(flight), to, kind: "is dropped", first, last, flight: number }];
    });
  }

  /** Returns short arrows for the messages that are still in flight when the run ends. */
  private travelling(): Arrow[] {
    return this.picture.flights.flatMap((flight, number): Arrow[] => {
      if (flight.isReceived || flight.goneIn !== undefined) return [];
      const from = this.origin(flight);
      const way = flight.to === flight.from ? this.width : this.x(flight.to) - from.x;
      const to = { x: from.x + Math.sign(way) * Math.min(Math.abs(way) / 3, 30), y: from.y + DROP };
      return [{ from, to, kind: "travels", first: flight.sentIn, last: flight.sentIn + 1, flight: number }];
    });
  }
}
