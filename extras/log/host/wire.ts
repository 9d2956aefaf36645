/** The network side of a host: it accepts connections, calls the other nodes, and tracks which of them respond. */
import type { Server, Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers";
import type { Address } from "../../internal.ts";
import { Caller, type Letter, letterIn } from "./caller.ts";
import { Connection, type Party } from "./connection.ts";
import { offerIn, Transfers } from "./transfers.ts";

/** The delay in milliseconds before an acknowledgement, which is an empty line, is sent. */
const ACK_DELAY = 1000;
/** A node that has acknowledged nothing for this many milliseconds counts as unreachable. */
const UNREACHABLE_AFTER = 4000;
/** The maximum number of connections from clients. Those from other nodes do not count. */
const MAX_CLIENTS = 1024;

interface Receiver {
  receive(letter: Letter): void;
  /** Returns whether to accept the large message that a summary describes. */
  wants(summary: Letter): boolean;
}

/** A `Caller` that also listens. Peers without an endpoint, such as clients, get replies on their latest connection. */
export class Wire extends Caller {
  private server: Server | undefined;
  private readonly wants: Receiver["wants"];
  /** The connections of clients, from the least to the most recently used. */
  private readonly clients = new Map<Address, Connection>();
  private readonly sockets = new Set<Socket>();
  private readonly transfers = new Transfers();

  constructor(party: Party, { receive, wants }: Receiver) {
    super(party.network, receive);
    this.party = party;
    this.wants = wants;
  }

  async listen(self: Address): Promise<void> {
    this.server = await this.network.listen(self, (socket) => this.accept(self, socket));
  }

  private accept(self: Address, socket: Socket): void {
    const { network } = this;
    // The sender of the first message. Each connection carries messages from a single sender.
    let caller: Address | undefined;
    let isAckDue = false;
    this.sockets.add(socket);
    // The caller may be a new node, which waits until this one has called it back.
    this.callUnreached();
    const connection: Connection = new Connection(socket, this.party, {
      isAccepted: true,
      onLine: (line) => {
        const offer = offerIn(line);
        const letter = offer ?? letterIn(line);
        if (letter === undefined) return;
        if (caller === undefined && network.isFrom(socket, letter.from)) caller = letter.from;
        if (letter.to !== self || letter.from !== caller) return;
        if (offer !== undefined) return this.transfers.answer(connection, network.has(caller) && this.wants(offer));
        if (!network.has(caller)) this.touch(caller, connection);
        this.receive(letter);
      },
    });
    socket.on("data", () => {
      if (isAckDue) return;
      isAckDue = true;
      setTimeout(() => {
        isAckDue = false;
        socket.write("\n");
      }, ACK_DELAY).unref();
    });
    socket.on("close", () => {
      this.sockets.delete(socket);
      if (caller !== undefined && this.clients.get(caller) === connection) this.clients.delete(caller);
    });
  }

  /** Makes room by closing the least recently used connection. Its client reconnects when it has something to send. */
  private touch(client: Address, connection: Connection): void {
    this.clients.delete(client);
    this.clients.set(client, connection);
    if (this.clients.size <= MAX_CLIENTS) return;
    const [oldest, { socket }] = this.clients.entries().next().value as [Address, Connection];
    this.clients.delete(oldest);
    socket.destroy();
  }

  override sendText(to: Address, letter: string): void {
    if (this.network.has(to)) super.sendText(to, letter);
    else this.clients.get(to)?.write(letter);
  }

  /** Sends a large message to another node (see transfers.ts). */
  sendLarge(letter: Letter, summary: Letter["message"]): void {
    this.transfers.send(this.party, letter, summary);
  }

  /** Asks a node for an acknowledgement, and keeps a connection to it from now on. */
  probe(node: Address): void {
    this.watched.add(node);
    this.sendText(node, "");
  }

  /** Returns whether a node has responded recently. `since` stands in for the response of one that never has. */
  reaches(node: Address, since = Number.NEGATIVE_INFINITY): boolean {
    return performance.now() - (this.heardAt.get(node) ?? since) < UNREACHABLE_AFTER;
  }

  get connections(): number {
    return this.sockets.size;
  }

  override close(): void {
    this.server?.close();
    super.close();
    this.transfers.close();
    for (const socket of this.sockets) socket.destroy();
  }
}
