/**
 * The rest of the protocol relies on request numbers. A client must use each number once, must not wait for a reply it
 * already has, and must acknowledge only replies it has received.
 */
import { alwaysEach, violation } from "synod";

/** The request numbers that a client is tracking. */
export interface CountingClient {
  readonly name: string;
  /** The numbers of the client's outstanding requests. */
  readonly outstanding: readonly number[];
  readonly returned: readonly { readonly seq: number }[];
  /** The client acknowledges all replies up to this request number. */
  readonly ack: number;
}

/** The view read by `clientsKeepCount`. */
export interface CountingView {
  /** All clients, in a stable order. */
  readonly clients: readonly CountingClient[];
}

/** Invariant: a client uses each request number once and acknowledges only replies it has received. */
export const clientsKeepCount = alwaysEach<CountingView, CountingClient>(
  "clients-keep-count",
  ({ clients }) => clients,
  ({ name, outstanding, returned, ack }) => {
    const answered = returned.map(({ seq }) => seq);
    const numbers = [...outstanding, ...answered];
    const twice = numbers.find((seq, position) => numbers.indexOf(seq) !== position);
    if (twice !== undefined) {
      const isBoth = outstanding.includes(twice) && answered.includes(twice);
      const what = isBoth ? "waits for the reply to request" : "has reused request number";
      return violation(`${name} ${what} ${twice}${isBoth ? ", which it already has" : ""}`, { outstanding, answered });
    }
    const missing = Array.from({ length: ack }, (_, position) => position + 1).find((seq) => !answered.includes(seq));
    if (missing === undefined) return undefined;
    return violation(`${name} acknowledges the replies up to ${ack}, but has no reply to request ${missing}`, {
      ack,
      answered,
    });
  },
  {
    about: "A client uses each request number once and acknowledges only replies it has received.",
    source: "lecture: request ids, bounding the reply cache",
  },
);
