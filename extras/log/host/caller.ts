/**
 * Sends messages to listening nodes as JSON lines. While a node is down, the most recent messages to it are buffered
 * until it is reachable again. Other messages may be lost, as on any network, and protocols must tolerate that.
 */
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers";
import { type Address, isObject, type Message, toJson } from "../../internal.ts";
import { Connection, NEWEST, OLDEST, type Party, SILENCE_TIMEOUT } from "./connection.ts";
import { type Credentials, Identity } from "./identity.ts";
import { fromJson } from "./json.ts";
import { Network, type NetworkOptions } from "./network.ts";
import type { Signature } from "./signature.ts";

/** The maximum number of messages buffered for a node that is down. */
const MAX_BUFFERED = 100;
/** The delay in milliseconds before reconnecting to a node that is down. */
const PAUSE = 50;
/** How many milliseconds to wait for the first greeting of a node before assuming that it is down. */
const GREETING_TIMEOUT = 1000;

/** A message with its sender and recipient, as sent over the network. */
export interface Letter {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
  /** The number of the event that sent the message, in the sender's journal. */
  readonly sentIn: number;
}

/** Optional listeners of a `Caller`. */
export interface CallerEvents {
  /** Called when an open connection is lost. */
  readonly onLost?: (node: Address) => void;
  /**
   * With this listener, the caller learns the identity of the nodes and sends nothing to a node that has another one.
   * It is called if most nodes change their identity later, or with a `mismatch` if they do not fit the `signature`.
   */
  readonly onForeign?: (theirs: string, mismatch?: string) => void;
  /** Describes the caller's application. It requires `onForeign`. */
  readonly signature?: Signature;
}

interface Call {
  readonly connection: Connection;
  /** When the first unacknowledged line was sent. */
  since: number | undefined;
  isReached: boolean;
  /** Messages buffered while the node is down. Without them, a restarted node might never notice that it is behind. */
  kept: string[];
}

/** Manages outgoing connections to listening nodes. Replies arrive on the same connection. */
export class Caller {
  protected readonly network: Network;
  protected party: Party;
  protected readonly receive: (letter: Letter) => void;
  /** When each node last sent anything on an open connection from this process. */
  protected readonly heardAt = new Map<Address, number>();
  /** The nodes that are called again even if no message is waiting for them. */
  protected readonly watched = new Set<Address>();
  /** The protocol version that each node had when it was last reached. */
  private readonly versions = new Map<Address, number>();
  /** For each node, the time until which its first greeting is awaited. */
  private readonly greetingDue = new Map<Address, number>();
  private readonly called = new Map<Address, Call>();
  /** For each node that is down, the function that ends the pause before the next call. */
  private readonly paused = new Map<Address, () => void>();
  private readonly events: CallerEvents;
  private isClosed = false;

  constructor(options: NetworkOptions | Network, receive: (letter: Letter) => void, events: CallerEvents = {}) {
    const network = options instanceof Network ? options : new Network(options);
    const { onForeign, signature } = events;
    this.network = network;
    const report = (theirs: Credentials) =>
      onForeign?.(theirs.identity ?? "", this.party.identity?.findMismatchWith(theirs));
    const about = { nodes: network.addresses, signatures: signature && [signature], onForeign: report };
    this.party = { network, identity: onForeign && new Identity(about) };
    this.receive = receive;
    this.events = events;
  }

  send(letter: Letter): void {
    this.sendText(letter.to, toJson(letter));
  }

  /** Sends a serialized message. An empty one only asks for an acknowledgement. */
  sendText(to: Address, letter: string): void {
    const call = this.called.get(to) ?? this.call(to);
    call.since ??= performance.now();
    // A machine that loses power does not close its connections, and TCP takes minutes to time out.
    if (performance.now() > call.since + SILENCE_TIMEOUT) call.connection.socket.destroy();
    if (call.isReached) call.connection.write(letter);
    else if (letter !== "") call.kept = [...call.kept, letter].slice(-MAX_BUFFERED);
  }

  /** Drops the messages that wait for a connection. */
  discardBuffered(): void {
    for (const call of this.called.values()) call.kept = [];
  }

  /** Stops sending to nodes with an earlier protocol version, for as long as they have it. */
  requireVersion(neededVersion: number): void {
    if (neededVersion <= this.neededVersion) return;
    this.party = { ...this.party, neededVersion };
    for (const { connection } of this.called.values()) connection.refuseIfOutdated(this.party);
  }

  get neededVersion(): number {
    return this.party.neededVersion ?? OLDEST;
  }

  /** The latest protocol version of this process and all nodes that it has reached and still sends to. */
  get commonVersion(): number {
    return Math.min(NEWEST, ...this.versions.values().filter((each) => each >= this.neededVersion));
  }

  /** Whether the first attempt to reach some node may still succeed. */
  get awaitsGreeting(): boolean {
    return this.greetingDue.values().some((due) => performance.now() < due);
  }

  close(): void {
    this.isClosed = true;
    for (const { connection } of this.called.values()) connection.socket.destroy();
  }

  /** Ends the pause before the next call of each node that has never been reached. */
  protected callUnreached(): void {
    for (const [node, callAgain] of [...this.paused]) if (!this.versions.has(node)) callAgain();
  }

  private call(to: Address, kept: string[] = []): Call {
    const { network, identity } = this.party;
    const socket = network.connect(to);
    const onReached = () => {
      if (socket.destroyed || connection.refuseIfOutdated(this.party)) return;
      call.isReached = true;
      for (const letter of call.kept.splice(0)) connection.write(letter);
    };
    const connection: Connection = new Connection(socket, this.party, {
      onIdentity: (theirs) => {
        this.greetingDue.set(to, 0);
        this.versions.set(to, connection.version);
        identity?.observe(to, theirs);
      },
      onOpen: onReached,
      onLine: (line) => {
        const letter = letterIn(line);
        if (letter?.from === to) this.receive(letter);
      },
    });
    // Without an identity to compare, there is no need to wait for the greeting.
    if (identity === undefined) socket.on("connect", onReached);
    const call: Call = { connection, since: undefined, isReached: false, kept };
    this.called.set(to, call);
    this.greetingDue.getOrInsert(to, performance.now() + GREETING_TIMEOUT);
    socket.on("data", () => {
      call.since = undefined;
      if (connection.isOpen) this.heardAt.set(to, performance.now());
    });
    const callAgain = () => {
      if (this.paused.get(to) !== callAgain) return;
      this.paused.delete(to);
      this.called.delete(to);
      if ((call.kept.length > 0 || this.watched.has(to)) && !this.isClosed) this.call(to, call.kept);
    };
    socket.on("close", () => {
      call.isReached = false;
      this.greetingDue.set(to, 0);
      identity?.noteDisconnection();
      this.paused.set(to, callAgain);
      setTimeout(callAgain, PAUSE).unref();
      if (connection.isOpen && !this.isClosed) this.events.onLost?.(to);
    });
    return call;
  }
}

/** Parses a line into a message. Returns undefined if the line is not a valid message. */
export function letterIn(line: string): Letter | undefined {
  if (line === "") return undefined;
  let letter: unknown;
  try {
    letter = fromJson(line);
  } catch {
    return undefined;
  }
  if (!isObject(letter) || !/^.+ \d+$/.test(String(letter.from)) || !isObject(letter.message)) return undefined;
  return typeof letter.message.type === "string" ? (letter as unknown as Letter) : undefined;
}
