/**
 * Sends messages between processes as JSON lines. While a node is down, the most recent messages to it are buffered
 * until it is reachable again. Other messages may be lost, as on any network, and protocols must tolerate that.
 */
import type { Server, Socket } from "node:net";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers";
import { TLSSocket } from "node:tls";
import type { Address, Message } from "../define/event.ts";
import { isObject } from "../define/value.ts";
import { fromJson, toJson } from "../trace/encoding.ts";
import { Network, type NetworkOptions } from "./network.ts";

/**
 * The range of message and journal format versions that this build supports. Any change to either format, including in
 * the nodes shipped with this package, must increment `NEWEST` and keep supporting the previous version, so that
 * rolling upgrades remain possible.
 */
const OLDEST = 1;
export const NEWEST = 2;

/** The maximum message length in characters, and the maximum number of bytes buffered for a slow receiver. */
const LONGEST = 1 << 28;
const WAITING = 1 << 26;
/** The maximum number of messages buffered for a node that is down. */
const MAX_BUFFERED = 100;
/** The delay in milliseconds before reconnecting to a node that is down. */
const PAUSE = 50;
/**
 * The delay before an acknowledgement (an empty line) is sent, and how long a sender waits for one before closing the
 * connection. Both are in milliseconds.
 */
const ACK_DELAY = 1000;
const ACK_TIMEOUT = 10_000;
/** The first line sent by each end, listing the versions it supports. */
const GREETING = `synod ${OLDEST} ${NEWEST}`;

/** A message with its sender and recipient, as sent over the network. */
export interface Letter {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
  /** The number of the event that sent the message, in the sender's journal. */
  readonly sentIn: number;
}

interface Call {
  readonly socket: Socket;
  /** When the first unacknowledged message was sent. */
  since: number | undefined;
  isReached: boolean;
  /** Messages buffered while the node is down. Without them, a restarted node might never notice that it is behind. */
  kept: string[];
}

/** Manages outgoing connections to listening nodes. Replies arrive on the same connection. */
export class Caller {
  protected readonly network: Network;
  protected readonly receive: (letter: Letter) => void;
  private readonly called = new Map<Address, Call>();
  private isClosed = false;

  constructor(options: NetworkOptions | Network, receive: (letter: Letter) => void) {
    this.network = options instanceof Network ? options : new Network(options);
    this.receive = receive;
  }

  send(letter: Letter): void {
    this.sendText(letter.to, toJson(letter));
  }

  sendText(to: Address, letter: string): void {
    const call = this.called.get(to) ?? this.call(to);
    call.since ??= performance.now();
    // A machine that loses power does not close its connections, and TCP takes minutes to time out.
    if (performance.now() > call.since + ACK_TIMEOUT) call.socket.destroy();
    if (call.isReached) return write(call.socket, letter);
    call.kept = [...call.kept, letter].slice(-MAX_BUFFERED);
  }

  close(): void {
    this.isClosed = true;
    for (const { socket } of this.called.values()) socket.destroy();
  }

  private call(to: Address, kept: string[] = []): Call {
    const socket = this.network.connect(to).setNoDelay(true);
    const call: Call = { socket, since: undefined, isReached: false, kept };
    this.called.set(to, call);
    socket.on("data", () => {
      call.since = undefined;
    });
    readLetters(socket, this.network, (letter) => letter.from === to && this.receive(letter));
    socket.on("connect", () => {
      if (socket.destroyed) return;
      call.isReached = true;
      for (const letter of call.kept.splice(0)) write(socket, letter);
    });
    const callAgain = () => {
      this.called.delete(to);
      if (call.kept.length > 0 && !this.isClosed) this.call(to, call.kept);
    };
    socket.on("close", () => {
      call.isReached = false;
      setTimeout(callAgain, PAUSE).unref();
    });
    return call;
  }
}

/** A `Caller` that also listens. Peers without an endpoint, such as clients, get replies on their latest connection. */
export class Wire extends Caller {
  private server: Server | undefined;
  private readonly inbound = new Map<Address, Socket>();
  private readonly sockets = new Set<Socket>();

  async listen(self: Address): Promise<void> {
    this.server = await this.network.listen(self, (socket) => this.accept(self, socket));
  }

  private accept(self: Address, socket: Socket): void {
    // The sender of the first message. Each connection carries messages from a single sender.
    let caller: Address | undefined;
    let isAckDue = false;
    this.sockets.add(socket);
    socket.on("data", () => {
      if (isAckDue) return;
      isAckDue = true;
      setTimeout(() => {
        isAckDue = false;
        socket.write("\n");
      }, ACK_DELAY).unref();
    });
    readLetters(socket.setNoDelay(true), this.network, (letter) => {
      if (caller === undefined && this.network.isFrom(socket, letter.from)) {
        caller = letter.from;
        if (!this.network.has(caller)) this.inbound.set(caller, socket);
      }
      if (letter.to === self && letter.from === caller) this.receive(letter);
    });
    socket.on("close", () => {
      this.sockets.delete(socket);
      if (caller !== undefined && this.inbound.get(caller) === socket) this.inbound.delete(caller);
    });
  }

  override sendText(to: Address, letter: string): void {
    if (this.network.has(to)) super.sendText(to, letter);
    else write(this.inbound.get(to), letter);
  }

  get connections(): number {
    return this.sockets.size;
  }

  override close(): void {
    this.server?.close();
    super.close();
    for (const socket of this.sockets) socket.destroy();
  }
}

/** Output buffered per socket during this turn of the event loop, because one write is faster than many. */
const leaving = new Map<Socket, string>();

function write(socket: Socket | undefined, letter: string): void {
  if (socket === undefined) return;
  const text = leaving.get(socket) ?? "";
  if (socket.writableLength + text.length >= WAITING) return;
  if (leaving.size === 0) process.nextTick(flush);
  leaving.set(socket, `${text}${letter}\n`);
}

/** Sends all buffered messages. */
export function flush(): void {
  for (const [socket, text] of leaving) socket.write(text);
  leaving.clear();
}

function readLetters(socket: Socket, network: Network, receive: (letter: Letter) => void): void {
  let rest = "";
  let isGreeted = false;
  const refuse = (reason = "it is not a node of Synod, or rejects this certificate") => network.refuse(socket, reason);
  socket.setKeepAlive(true, ACK_TIMEOUT);
  socket.write(`${GREETING}\n`);
  socket.setEncoding("utf8");
  socket.on("data", (text: string) => {
    rest += text;
    if (rest.length > LONGEST) network.refuse(socket, "a message is too long");
    // A long message arrives in many chunks, and splitting the whole buffer after each one would take quadratic time.
    if (!text.includes("\n")) return;
    const lines = rest.split("\n");
    rest = lines.pop() ?? "";
    if (!isGreeted) {
      const [, oldest, newest] = /^synod (\d+) (\d+)$/.exec(lines.shift() ?? "") ?? [];
      isGreeted = Number(oldest) <= NEWEST && Number(newest) >= OLDEST;
      if (!isGreeted) return refuse(newest && `it uses protocol version ${newest}, but this program uses ${NEWEST}`);
    }
    for (const letter of lines.map(letterIn)) if (letter !== undefined) receive(letter);
  });
  // An early close is the only sign that our certificate was rejected. Without TLS, a proxy may cause one too.
  socket.on("end", () => !isGreeted && socket instanceof TLSSocket && socket.authorized && refuse());
  socket.on("error", () => socket.destroy());
}

/** Parses a line into a message. Returns undefined if the line is not a valid message. */
function letterIn(line: string): Letter | undefined {
  let letter: unknown;
  try {
    letter = fromJson(line);
  } catch {
    return undefined;
  }
  if (!isObject(letter) || !/^.+ \d+$/.test(String(letter.from)) || !isObject(letter.message)) return undefined;
  return typeof letter.message.type === "string" ? (letter as unknown as Letter) : undefined;
}
