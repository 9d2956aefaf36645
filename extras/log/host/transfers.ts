/**
 * Transfers large messages, such as snapshots. Each one has a connection of its own, so that it delays no other
 * message, and is serialized only as fast as the receiver reads it. The sender first offers a summary. The receiver
 * takes one message at a time, and only if it still wants it. Any other offer counts as a lost message.
 */
import type { Socket } from "node:net";
import { setImmediate } from "node:timers";
import { type Address, toJson } from "../../internal.ts";
import { type Letter, letterIn } from "./caller.ts";
import { Connection, IDENTIFIED, type Party, SILENCE_TIMEOUT } from "./connection.ts";
import { slicesOf } from "./slices.ts";

const OFFER = "offer ";
const ACCEPTED = "accepted";

/** Returns the summary in a line, if the line is an offer. */
export const offerIn = (line: string): Letter | undefined =>
  line.startsWith(OFFER) ? letterIn(line.slice(OFFER.length)) : undefined;

export class Transfers {
  private readonly outgoing = new Map<Address, Socket>();
  private incoming: Socket | undefined;

  /** Offers a message, unless an earlier one is still on its way to the same node. */
  send(party: Party, letter: Letter, summary: Letter["message"]): void {
    if (this.outgoing.has(letter.to)) return;
    const socket = party.network.connect(letter.to);
    this.outgoing.set(letter.to, socket);
    socket.setTimeout(SILENCE_TIMEOUT, () => socket.destroy()).on("close", () => this.outgoing.delete(letter.to));
    const connection: Connection = new Connection(socket, party, {
      onOpen() {
        if (connection.refuseIfOutdated(party)) return;
        if (connection.version < IDENTIFIED) stream(slicesOf(letter), socket);
        else connection.write(`${OFFER}${toJson({ ...letter, message: summary })}`);
      },
      onLine: (line) => line === ACCEPTED && stream(slicesOf(letter), socket),
    });
  }

  /** Answers an offer. The message then arrives as the connection's next line. */
  answer(connection: Connection, isWanted: boolean): void {
    const { socket } = connection;
    if (!isWanted || this.incoming?.destroyed === false) return void socket.destroy();
    this.incoming = socket.setTimeout(SILENCE_TIMEOUT, () => socket.destroy());
    connection.write(ACCEPTED);
  }

  close(): void {
    for (const socket of this.outgoing.values()) socket.destroy();
  }
}

function stream(slices: Iterator<string>, socket: Socket): void {
  if (socket.destroyed) return;
  const { done, value } = slices.next();
  if (done) socket.end("\n");
  // The callback may run in this turn of the event loop, and other events must get theirs.
  else socket.write(value, () => setImmediate(() => stream(slices, socket)));
}
