/**
 * Messages between processes, as lines of JSON. If a node is down, the last messages to it are kept until it is
 * reached. Others may be lost, as on any network, and protocols must tolerate that.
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
 * The versions of messages and journals that this program supports. A change of either, also in the nodes that come
 * with this package, must raise the newest one, and keep support for the one before: then the nodes of a system can be
 * upgraded one at a time.
 */
const OLDEST = 1;
export const NEWEST = 1;

/** The most characters of a message, and bytes that wait for a slow receiver. */
const LONGEST = 1 << 28;
const WAITING = 1 << 26;
/** The most letters that are kept for a node. */
const MOST_KEPT = 100;
/** Milliseconds until a node that is down is called again. */
const PAUSE = 50;
/** Milliseconds until an acknowledgement, an empty line, and until the sender closes a connection without one. */
const SIGN = 1000;
const SILENCE = 10_000;
/** The first line from each end: the versions that it supports. */
const GREETING = `synod ${OLDEST} ${NEWEST}`;

export interface Letter {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
  /** The number of the event in which it was sent, in the journal of the sender. */
  readonly sentIn: number;
}

interface Call {
  readonly socket: Socket;
  /** The time of the first message after the last acknowledgement. */
  since: number | undefined;
  isReached: boolean;
  /** Messages while the node is down. Without them, one that starts again might not find out that it has missed any. */
  kept: string[];
}

/** Connections to nodes that listen. Their replies arrive on the same connection. */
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
    // A machine that loses power closes no connection, and TCP takes minutes to time out.
    if (performance.now() > call.since + SILENCE) call.socket.destroy();
    if (call.isReached) return write(call.socket, letter);
    call.kept = [...call.kept, letter].slice(-MOST_KEPT);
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

/** A caller that also listens. Others, such as clients, get replies on their last connection. */
export class Wire extends Caller {
  private server: Server | undefined;
  private readonly heard = new Map<Address, Socket>();
  private readonly sockets = new Set<Socket>();

  async listen(self: Address): Promise<void> {
    this.server = await this.network.listen(self, (socket) => this.hear(self, socket));
  }

  private hear(self: Address, socket: Socket): void {
    // The sender of the first message. A connection is for one sender.
    let caller: Address | undefined;
    let isSignDue = false;
    this.sockets.add(socket);
    socket.on("data", () => {
      if (isSignDue) return;
      isSignDue = true;
      setTimeout(() => {
        isSignDue = false;
        socket.write("\n");
      }, SIGN).unref();
    });
    readLetters(socket.setNoDelay(true), this.network, (letter) => {
      if (caller === undefined && this.network.isFrom(socket, letter.from)) {
        caller = letter.from;
        if (!this.network.has(caller)) this.heard.set(caller, socket);
      }
      if (letter.to === self && letter.from === caller) this.receive(letter);
    });
    socket.on("close", () => {
      this.sockets.delete(socket);
      if (caller !== undefined && this.heard.get(caller) === socket) this.heard.delete(caller);
    });
  }

  override sendText(to: Address, letter: string): void {
    if (this.network.has(to)) super.sendText(to, letter);
    else write(this.heard.get(to), letter);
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

/** The text to be sent in this turn of the event loop, by socket: one write takes less time than many. */
const leaving = new Map<Socket, string>();

function write(socket: Socket | undefined, letter: string): void {
  if (socket === undefined) return;
  const text = leaving.get(socket) ?? "";
  if (socket.writableLength + text.length >= WAITING) return;
  if (leaving.size === 0) process.nextTick(flush);
  leaving.set(socket, `${text}${letter}\n`);
}

/** Sends the messages of this turn so far. */
export function flush(): void {
  for (const [socket, text] of leaving) socket.write(text);
  leaving.clear();
}

function readLetters(socket: Socket, network: Network, receive: (letter: Letter) => void): void {
  let rest = "";
  let isGreeted = false;
  const refuse = (reason = "it is not a node of Synod, or rejects this certificate") => network.refuse(socket, reason);
  socket.setKeepAlive(true, SILENCE);
  socket.write(`${GREETING}\n`);
  socket.setEncoding("utf8");
  socket.on("data", (text: string) => {
    rest += text;
    if (rest.length > LONGEST) network.refuse(socket, "a message is too long");
    // A long message arrives in many parts, and to split the whole text after each of them would take quadratic time.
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
  // An early end is the only sign that the certificate of a caller is not accepted. Without TLS, a proxy may cause it.
  socket.on("end", () => !isGreeted && socket instanceof TLSSocket && socket.authorized && refuse());
  socket.on("error", () => socket.destroy());
}

/** Returns the message in a line; nothing if there is none. */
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
