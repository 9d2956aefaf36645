/** The client of a replicated log. Each call becomes a request, which is retransmitted until a reply arrives. */
import { randomInt } from "node:crypto";
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";
import { type Address, SynodError } from "synod";
import { Caller, type Letter, type NetworkOptions } from "synod/host";
import type { Message } from "../../models/paxos/messages.ts";
import { CLOSE, type Closed, OPEN } from "../../models/replicated-log/extensions/sessions.ts";
import type { Refused } from "../../models/replicated-log/served/refusals.ts";
import type { Signature } from "./host/signature.ts";
import {
  type Commands,
  commandText,
  computeSignature,
  endpointsOf,
  errorIn,
  MEMBERS,
  nameIn,
  OUTSTANDING,
  type ReplicatedLog,
  replyIn,
  type SystemOptions,
} from "./log.ts";

type ReplyOf<Result> = Result extends { readonly reply: infer Reply } ? Reply : undefined;

/** A client with one method per command. Each method resolves with the reply once the command has been executed. */
export type Client<All> = {
  readonly [Name in keyof All]: All[Name] extends (state: never, ...args: infer Args) => infer Result
    ? (...args: Args) => Promise<ReplyOf<Result>>
    : never;
} & {
  /**
   * Changes the membership. Only members vote on the log; other servers just execute it. Resolves once a majority of
   * the new members have the whole log on disk, after which the old members can be shut down. Only one client may call
   * this at a time.
   */
  members(servers: readonly number[]): Promise<void>;
  /** Closes the client and its session on the servers. Unanswered commands may or may not have been executed. */
  close(): Promise<void>;
};

/** The maximum number of queued requests. Further requests are rejected. */
const MAX_QUEUED = 10_000;
/**
 * The maximum total length of the outstanding commands. With much more, replies take longer than the retransmission
 * timeout, and the copies overload the servers.
 */
const MAX_OUTSTANDING_LENGTH = 1_000_000;
/** The usual retransmission timeout in milliseconds. It doubles once no reply has arrived for a whole election. */
const INITIAL_RETRY_DELAY = 200;
const ELECTION_TIME = 2000;
/** The first timeout after the leader has closed its connection, since it may just have handed over. */
const HANDOVER_RETRY_DELAY = 2;
/** A timeout below the usual one grows only by this factor, so the next leader is found soon after its election. */
const HANDOVER_BACKOFF = 1.25;
const MAX_RETRY_DELAY = 1000;
/**
 * Copies of a long command are costly to read. The timeout is therefore a millisecond longer for this many characters
 * of the command, and as much again after each broadcast, up to `MAX_ALLOWANCES` times.
 */
const CHARACTERS_PER_MILLISECOND = 200;
const MAX_ALLOWANCES = 5;
/** Node's maximum timer delay in milliseconds. */
const LONGEST_TIMEOUT = 2 ** 31 - 1;

/** Options for `connect`. */
export interface ConnectOptions extends SystemOptions {
  /** How many milliseconds a call waits for its reply before failing. By default it waits indefinitely. */
  readonly timeout?: number | undefined;
}

/**
 * Returns a client for the given servers. Throws SYN004 if `timeout` is out of range.
 *
 * If most servers belong to another log, every call fails with SYN004.
 *
 * The client keeps its process alive until it is closed. Its first request takes two rounds, because the log has to
 * open a session. It retransmits each request until it gets a reply, and the servers execute the request once.
 */
export function connect<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  { servers, timeout, ...options }: ConnectOptions,
): Client<All> {
  if (timeout !== undefined && !(timeout > 0 && timeout <= LONGEST_TIMEOUT))
    throw new SynodError("badParameter", `\`timeout\` must be from 1 to ${LONGEST_TIMEOUT} ms, not ${timeout}`);
  const requests = new Requests({ ...options, endpoints: endpointsOf(servers) }, computeSignature(log));
  const call = (command: string) => inTime(requests.add(command), timeout);
  const calls = Object.keys(log.commands).map((name) => [
    name,
    async (...args: unknown[]) => call(commandText(name, args)),
  ]);
  const members = async (numbers: readonly number[]) => {
    const command = commandText(MEMBERS, numbers);
    await call(command);
    // The second command changes nothing, but only the new members vote on it.
    await inTime(requests.addFollowUp(command), timeout);
  };
  return { ...Object.fromEntries(calls), members, close: () => requests.close() } as Client<All>;
}

function inTime(reply: Promise<unknown>, timeout: number | undefined): Promise<unknown> {
  if (timeout === undefined) return reply;
  const hint = "The command may still be executed once a majority of the members is running.";
  return new Promise((resolve, reject) => {
    const late = () => reject(new SynodError("timeout", `there was no reply within ${timeout} ms`, { hint }));
    const timer = setTimeout(late, timeout);
    reply.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

interface Request {
  readonly command: string;
  /** The total number of copies sent to any server. */
  copies: number;
  /** When the request was first sent. */
  sentAt: number;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** Returns a request that opens or closes the session. It counts as already sent, so "busy" does not reject it. */
const aboutSession = (command: string, settle: () => void): Request => ({
  command,
  copies: 1,
  sentAt: 0,
  resolve: settle,
  reject: settle,
});

const busy = () => new SynodError("busy", "too many requests are waiting: try again later");

const closed = (message: string) =>
  new SynodError("closed", message, { hint: "Unanswered commands may or may not have been executed." });

function createForeignError(mismatch: string | undefined): SynodError {
  if (mismatch === undefined) return closed("the servers now belong to another log; connect again");
  return new SynodError("badParameter", `the servers belong to ${mismatch}`, {
    hint: "Check `servers`. If this is a new version of the same log, upgrade the servers first, or give it a `name`.",
  });
}

function refusal({ reason }: Refused, { command, copies }: Request): SynodError {
  if (reason === "busy") return busy();
  return new SynodError("unknownOption", `the servers have no command ${nameIn(command)}`, {
    hint: `Upgrade the servers before the clients.${copies > 1 ? " A newer server may still execute it." : ""}`,
  });
}

class Requests {
  /** The name includes a random number to make it unique. */
  private readonly self: Address = `client ${randomInt(2 ** 48 - 1)}`;
  private readonly servers: readonly Address[];
  private readonly caller: Caller;
  /** The first server that replied after the last timeout, or undefined if none has. */
  private leader: Address | undefined;
  private readonly queue = [aboutSession(OPEN, () => undefined)];
  private readonly waiting = new Map<number, Request>();
  /** The last request number used. The request that opens the session has number 0. */
  private sent = -1;
  /** Numbers of rejected requests. They are reused, because gaps would soon exhaust the session's window. */
  private readonly free: number[] = [];
  /** Set by the first timeout, because the cause may be that this client cannot reach the leader. */
  private mayForward = false;
  private retryDelay = INITIAL_RETRY_DELAY;
  private timer: NodeJS.Timeout | undefined;
  /** The error with which all calls are rejected once the client is closed. */
  private end: SynodError | undefined;
  private closing: Promise<void> | undefined;

  constructor(options: NetworkOptions, signature: Signature) {
    this.servers = Object.keys(options.endpoints) as Address[];
    this.caller = new Caller(options, (letter) => this.receive(letter), {
      onLost: (server) => server === this.leader && this.findNextLeader(),
      onForeign: (_, mismatch) => this.abandon(createForeignError(mismatch)),
      signature,
    });
  }

  private findNextLeader(): void {
    this.leader = undefined;
    this.retryDelay = HANDOVER_RETRY_DELAY;
    clearTimeout(this.timer);
    this.timer = undefined;
    this.sendMore();
  }

  private abandon(reason: SynodError): void {
    this.rejectAll(reason);
    this.caller.close();
  }

  add(command: string): Promise<unknown> {
    return this.queue.length >= MAX_QUEUED ? Promise.reject(busy()) : this.enqueue(command, 0);
  }

  /** Adds the second request of a call. It counts as already sent, since "busy" would deny the first one's effect. */
  addFollowUp(command: string): Promise<unknown> {
    return this.enqueue(command, 1);
  }

  private enqueue(command: string, copies: number): Promise<unknown> {
    return new Promise((resolve, reject) => {
      if (this.end) return reject(this.end);
      this.queue.push({ command, copies, sentAt: 0, resolve, reject });
      this.sendMore();
    });
  }

  /** Closes the session if a server replies in time. Otherwise the log evicts it once there are too many sessions. */
  close(): Promise<void> {
    this.closing ??= new Promise((resolve) => {
      const hasSession = this.end === undefined && this.sent >= 0 && !this.waiting.has(0);
      this.rejectAll(closed("the client is closed"));
      const finish = () => {
        clearTimeout(deadline);
        clearTimeout(this.timer);
        this.caller.close();
        resolve();
      };
      const deadline = setTimeout(finish, hasSession ? MAX_RETRY_DELAY : 0);
      if (hasSession) this.queue.push(aboutSession(CLOSE, finish));
      this.sendMore();
    });
    return this.closing;
  }

  private rejectAll(reason: SynodError): void {
    this.end ??= reason;
    const requests = [...this.waiting.values(), ...this.queue.splice(0)];
    this.waiting.clear();
    clearTimeout(this.timer);
    this.timer = undefined;
    for (const { reject } of requests) reject(this.end);
  }

  private sendMore(): void {
    while (this.queue.length > 0 && this.hasRoom()) {
      const number = this.free.pop() ?? ++this.sent;
      this.waiting.set(number, this.queue.shift() as Request);
      this.send(number);
    }
    if (this.waiting.size > 0) this.timer ??= this.startTimer();
  }

  private startTimer(): NodeJS.Timeout {
    const { command, copies } = this.waiting.values().next().value as Request;
    const allowance = Math.floor(command.length / CHARACTERS_PER_MILLISECOND);
    const times = Math.min(Math.ceil(copies / this.servers.length), MAX_ALLOWANCES);
    return setTimeout(() => this.callAll(), this.retryDelay + times * allowance);
  }

  /** Only one request may be outstanding until the session is open and the leader is known. */
  private hasRoom(): boolean {
    if (this.leader === undefined || this.waiting.has(0)) return this.waiting.size === 0;
    let length = (this.queue[0] as Request).command.length;
    for (const { command } of this.waiting.values()) length += command.length;
    if (length > MAX_OUTSTANDING_LENGTH) return false;
    return this.free.length > 0 || this.sent + 1 < Math.min(...this.waiting.keys()) + OUTSTANDING;
  }

  /** Broadcasts the oldest request to find the leader. Broadcasting the others too would only add load. */
  private callAll(): void {
    const [first] = this.waiting.keys();
    this.leader = undefined;
    this.mayForward = true;
    this.send(first as number);
    const waited = performance.now() - (this.waiting.get(first as number) as Request).sentAt;
    const longest = waited > ELECTION_TIME ? MAX_RETRY_DELAY : Math.max(this.retryDelay, INITIAL_RETRY_DELAY);
    const backoff = this.retryDelay < INITIAL_RETRY_DELAY ? HANDOVER_BACKOFF : 2;
    this.retryDelay = Math.min(backoff * this.retryDelay, longest);
    this.timer = this.startTimer();
  }

  private send(number: number): void {
    const servers = this.leader === undefined ? this.servers : [this.leader];
    const request = this.waiting.get(number) as Request;
    request.sentAt ||= performance.now();
    request.copies += servers.length;
    // The servers may discard cached replies up to this number.
    const acknowledged = Math.min(...this.waiting.keys(), ...this.free) - 1;
    const message = {
      type: "request",
      number,
      command: request.command,
      acknowledged,
      mayForward: this.mayForward || undefined,
    };
    for (const to of servers) this.caller.send({ from: this.self, to, message, sentIn: 0 });
  }

  private receive({ from, message: received }: Letter): void {
    const message = received as Extract<Message, { type: "reply" }> | Closed | Refused;
    const request = this.waiting.get(message.number);
    if (this.leader === undefined) {
      this.leader = from;
      for (const number of this.waiting.keys()) if (number !== message.number) this.send(number);
    }
    // Another copy of a rejected request may still be executed, so keep retransmitting until a reply arrives.
    if (request === undefined || (message.type === "refused" && message.reason === "busy" && request.copies > 1))
      return;
    if (message.type === "closed")
      return this.abandon(closed("the servers closed this session because too many were open; connect again"));
    // Only a reply to the oldest request stops the timer, since that request may have been lost.
    if (message.number === this.waiting.keys().next().value) {
      clearTimeout(this.timer);
      this.timer = undefined;
    }
    this.waiting.delete(message.number);
    // Slow replies mean that the servers are busy, and retransmitting early would add to their load.
    this.retryDelay = Math.min(
      Math.max(INITIAL_RETRY_DELAY, 2 * (performance.now() - request.sentAt)),
      MAX_RETRY_DELAY,
    );
    if (message.type === "refused") {
      // The only copy was rejected, so its number can be reused.
      if (request.copies === 1) this.free.push(message.number);
      request.reject(refusal(message, request));
    } else if (message.number === 0) this.sent = Number(message.reply);
    else {
      const { value, error } = replyIn(message.reply);
      if (error === undefined) request.resolve(value);
      else request.reject(errorIn(message.reply));
    }
    this.sendMore();
  }
}
