/** One connection between two processes: the greeting, and then lines of text in both directions. */
import type { Socket } from "node:net";
import { setTimeout } from "node:timers";
import { TLSSocket } from "node:tls";
import { isObject, tryOrUndefined } from "../../internal.ts";
import { type Credentials, type Identity, originOf } from "./identity.ts";
import type { Network } from "./network.ts";

/**
 * The range of protocol versions that this build supports. Any change to the format of messages, including those of the
 * nodes shipped with this package, must increment `NEWEST` and keep supporting the previous version, so that rolling
 * upgrades remain possible.
 */
export const OLDEST = 1;
export const NEWEST = 5;
/** The protocol version and journal format that introduced identities and the transfer of large messages. */
export const IDENTIFIED = 3;
/** The protocol version that introduced the line `about`. Earlier releases stop reading at such a line. */
const DESCRIBED = 5;

/** The maximum line length in characters, and the maximum number of bytes buffered for a slow receiver. */
const LONGEST = 1 << 28;
const WAITING = 1 << 26;
/** After this many milliseconds without an expected sign of life, a connection is closed. */
export const SILENCE_TIMEOUT = 10_000;
const UNKNOWN = "unknown";

/** What all connections of a process share. */
export interface Party {
  readonly network: Network;
  readonly identity: Identity | undefined;
  /** The process no longer calls nodes with an earlier protocol version than this. */
  readonly neededVersion?: number;
}

interface Listeners {
  /** Whether this process has accepted the connection. It then tells the caller more about itself. */
  readonly isAccepted?: boolean;
  /** Called for each identity that the peer presents, even an unknown one. */
  readonly onIdentity?: (theirs: Credentials) => void;
  /** Called once the peer is known not to belong to another system. No line is passed on before that. */
  readonly onOpen?: () => void;
  readonly onLine: (line: string) => void;
}

export class Connection {
  readonly socket: Socket;
  /** The newest version that the peer supports, or 0 before its greeting. */
  version = 0;
  isOpen = false;
  private readonly party: Party;
  private readonly listeners: Listeners;
  /** The peer's identity. It is undefined until the greeting is complete. */
  private theirs: Credentials | undefined;
  /** The contents of the peer's last `origin` and `about` lines. */
  private claimedOrigin: string | undefined;
  private about: Pick<Credentials, "disks" | "signatures"> = {};
  private rest = "";
  /** The lines that arrived before this process knew its own identity. */
  private held: string[] = [];

  constructor(socket: Socket, party: Party, listeners: Listeners) {
    this.socket = socket;
    this.party = party;
    this.listeners = listeners;
    socket.setNoDelay(true).setKeepAlive(true, SILENCE_TIMEOUT).setEncoding("utf8");
    const onAdopted = () => {
      this.introduce();
      this.compareIdentities();
    };
    socket.write(`synod ${OLDEST} ${NEWEST}\n`);
    this.introduce();
    party.identity?.listeners.add(onAdopted);
    socket.on("close", () => party.identity?.listeners.delete(onAdopted));
    socket.on("data", (text: string) => this.read(text));
    // An early close is the only sign that our certificate was rejected. Without TLS, a proxy may cause one too.
    socket.on("end", () => this.version === 0 && socket instanceof TLSSocket && socket.authorized && this.refuse());
    socket.on("error", () => socket.destroy());
  }

  /** Queues a line until the end of this turn of the event loop. It is dropped if the receiver is far behind. */
  write(line: string): void {
    const text = leaving.get(this.socket) ?? "";
    if (this.socket.writableLength + text.length >= WAITING) return;
    if (leaving.size === 0) process.nextTick(flush);
    leaving.set(this.socket, `${text}${line}\n`);
  }

  /** Closes a connection that this process has opened, if it must not send to the peer. Returns whether it did. */
  refuseIfOutdated({ neededVersion = OLDEST }: Party): boolean {
    if (!this.isOpen || this.version >= neededVersion) return false;
    this.refuse("it must be upgraded, because the others already use the rules of a later release", "version");
    return true;
  }

  private read(text: string): void {
    this.rest += text;
    if (this.rest.length > LONGEST) this.refuse("a message is too long");
    // A long message arrives in many chunks, and splitting the whole buffer after each one would take quadratic time.
    if (!text.includes("\n")) return;
    const lines = this.rest.split("\n");
    this.rest = lines.pop() ?? "";
    for (const line of lines) {
      if (this.socket.destroyed) return;
      if (this.version === 0) this.readGreeting(line);
      else if (line.startsWith("log ")) this.readIdentity(line.slice("log ".length));
      else if (line.startsWith("origin ")) this.claimedOrigin = line.split(" ")[1];
      else if (line.startsWith("about ")) this.readAbout(line.slice("about ".length));
      else if (this.isOpen) this.listeners.onLine(line);
      // An acknowledgement must not pause the socket, because the peer's identity may still follow.
      else if (line !== "") this.held.push(line);
    }
    if (this.held.length === 0) return;
    this.socket.pause();
    // A paused socket does not notice that the peer has given up.
    setTimeout(() => this.isOpen || this.socket.destroy(), SILENCE_TIMEOUT).unref();
  }

  /** Presents this process, at first and after each change. The line `log` comes last, and completes the greeting. */
  private introduce(): void {
    const { value = UNKNOWN, origin, disks, signatures } = this.party.identity ?? {};
    const { isAccepted } = this.listeners;
    if (isAccepted && this.version === 0) return;
    const about = isAccepted && this.version >= DESCRIBED ? `about ${JSON.stringify({ disks, signatures })}\n` : "";
    this.socket.write(`${about}${origin === undefined ? "" : `origin ${origin}\n`}log ${value}\n`);
  }

  private readAbout(text: string): void {
    if (this.listeners.isAccepted) return;
    const about = tryOrUndefined(() => JSON.parse(text));
    if (!isObject(about)) return this.refuse();
    this.about = about;
  }

  private readGreeting(line: string): void {
    const [, oldest, newest] = /^synod (\d+) (\d+)$/.exec(line) ?? [];
    if (!(Number(oldest) <= NEWEST && Number(newest) >= OLDEST))
      return this.refuse(newest && `it uses protocol version ${newest}, but this program uses ${NEWEST}`);
    this.version = Number(newest);
    if (this.listeners.isAccepted) this.introduce();
    if (this.version < IDENTIFIED) this.readIdentity(UNKNOWN);
  }

  private readIdentity(name: string): void {
    const claimed = this.claimedOrigin;
    if (![name, claimed ?? UNKNOWN].every((each) => /^[\w-]{1,64}$/.test(each))) return this.refuse();
    const identity = name === UNKNOWN ? undefined : name;
    const origin = identity === undefined ? claimed : originOf(identity);
    this.theirs = { ...this.about, identity, origin };
    this.listeners.onIdentity?.(this.theirs);
    this.compareIdentities();
  }

  private compareIdentities(): void {
    const { theirs, party } = this;
    if (theirs === undefined || this.socket.destroyed) return;
    const objection = party.identity?.objectionTo(theirs);
    if (objection !== undefined) return this.refuse(objection, "identity");
    if (party.identity?.admits(theirs) === false) return;
    if (this.isOpen) return;
    this.isOpen = true;
    this.listeners.onOpen?.();
    for (const line of this.held.splice(0)) this.listeners.onLine(line);
    this.socket.resume();
  }

  private refuse(reason = "it is not a node of Synod, or rejects this certificate", about?: string): void {
    this.party.network.refuse(this.socket, reason, about);
  }
}

/** Output buffered per socket during this turn of the event loop, because one write is faster than many. */
const leaving = new Map<Socket, string>();

/** Sends all buffered lines. */
export function flush(): void {
  for (const [socket, text] of leaving) socket.write(text);
  leaving.clear();
}
