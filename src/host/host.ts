/**
 * Runs one node of a model as a process, with a real network, clock and disk. The journal is a write-ahead log: by
 * default an event is synced before its messages are sent, so a Paxos promise survives a crash. Journaling events is
 * enough, because handlers are pure and replaying them restores the same state.
 */
import { join, resolve } from "node:path";
import { clearTimeout, setImmediate, setTimeout } from "node:timers";
import { type Address, type Message, roleOf } from "../define/event.ts";
import type { AnyNode } from "../define/nodes/actors.ts";
import type { NodeDefinition } from "../define/nodes/node.ts";
import type { Value } from "../define/value.ts";
import { reasonOf, SynodError } from "../errors.ts";
import { fromJson } from "../trace/encoding.ts";
import { digestOf, type HostedEvent, HostedNode, isBeginning, type Posted, RENEWED } from "./hosted-node.ts";
import { Journal, type JournalLine, lineIn, textOf } from "./journal.ts";
import { lock } from "./lock.ts";
import { Network, type NetworkOptions } from "./network.ts";
import { flush, type Letter, NEWEST, Wire } from "./wire.ts";

/** The timeout settings for a timer. Models do not specify durations. */
export interface Patience {
  /**
   * The delay in milliseconds, multiplied by a random factor between 1 and 2. It doubles every time the timer fires, up
   * to `atMost`, and is reset when the timer is stopped.
   */
  readonly after: number;
  readonly atMost?: number;
  /** The message types that start the timer. By default it starts whenever its step is enabled. */
  readonly from?: readonly string[];
  /** The message types that stop the timer. By default any message that has an effect stops it. */
  readonly until?: readonly string[];
}

/** Options for `host`. */
export interface HostOptions extends NetworkOptions {
  /** The address of this node, for example `server 1`. */
  readonly self: Address;
  /** The directory that holds the node's journal. */
  readonly folder: string;
  /**
   * Whether the whole system is starting for the first time. If not, a node without a journal is assumed to have lost
   * its disk, and rejoins as the replacement of a destroyed node (`replace`).
   */
  readonly isFirstStart?: boolean;
  readonly timers?: Readonly<Record<string, Patience>>;
  /**
   * When to send messages of the given types. By default a message is sent once the journal is synced up to its event.
   * Messages that do not depend on unsynced events can be sent `at once`, or `later`, meaning together with other
   * messages or after 10 ms.
   */
  readonly leaves?: Readonly<Record<string, "at once" | "later">>;
  /** The message types accepted from nodes that have no endpoint, such as clients. Defaults to all types. */
  readonly fromOthers?: readonly string[];
  /** The size in bytes at which the journal is replaced by a snapshot of the state. Defaults to 64 MB. */
  readonly compactAfter?: number;
  /** Returns a description of the state. A line is logged whenever the description changes. */
  readonly says?: (state: never) => string;
  /** Returns figures derived from the state, to be included in `metrics`. */
  readonly measure?: (state: never) => Readonly<Record<string, number>>;
  /**
   * Whether handlers mutate the state directly, which is many times faster than mutating a draft. The state must then
   * hold only one reference to each Map, Set, array and object they mutate, and handlers must not return a value.
   */
  readonly inPlace?: boolean;
  /** The node as it behaved when an earlier journal format was current, by version. It only replays such journals. */
  readonly earlierVersions?: Readonly<Record<number, AnyNode>>;
}

const DEFAULT_TIMEOUT: Patience = { after: 200, atMost: 5000 };
const START_MESSAGES = {
  start: () => "starts for the first time",
  restart: () => "restarts",
  replace: (folder: string) =>
    `has no journal in ${resolve(folder)}. ` +
    "If this is the first start of the system, stop all nodes, delete their folders, and set isFirstStart",
};
/** Half of Node's maximum timer delay in milliseconds, because the random factor may double it. */
const LONGEST_DELAY = 2 ** 30;
const DEFAULT_COMPACT_AFTER = 1 << 26;
/** How long a message marked `later` may be held, in milliseconds. */
const MAX_DEFERRAL = 10;

/**
 * Starts a node and returns its host. Throws SYN024 if the journal is corrupt or was written by a different
 * application. If the port is in use or the disk is full, the process exits with an error, unless a listener for
 * `uncaughtException` handles it.
 */
export function host<Local extends object, M extends Message, Recorded>(
  node: NodeDefinition<Local, M, Recorded>,
  options: HostOptions,
): Host {
  return new Host(node, options);
}

/** A running node, as returned by `host`. */
class Host {
  private readonly node: HostedNode;
  private readonly options: HostOptions;
  private readonly journal: Journal;
  private readonly wire: Wire;
  private readonly patience: readonly (readonly [string, Patience])[];
  private readonly timers = new Map<string, { timer?: NodeJS.Timeout; expirations: number }>();
  /** Unwritten lines, and messages waiting for a sync. Both are serialized early because the state may change. */
  private lines: string[] = [];
  private letters: Posted[] = [];
  /** Messages that do not wait for a sync. Deferred messages are sent along with the next batch. */
  private immediate: Posted[] = [];
  private deferred: Posted[] = [];
  /** The timer that sends deferred messages if no other messages come along. */
  private later: NodeJS.Timeout | undefined;
  /** The timers started by messages since the last call to `proceed`. */
  private due: Set<string> | undefined;
  private isSyncing = false;
  /** The most recently logged description of the state. */
  private lastStatus = "";
  private lock: { close(): void } | undefined;
  private hasFailed = false;
  /**
   * `renewed` holds the nodes that have replaced their disk. `ignored` holds those among them that are running on the
   * old disk again, whose votes are incomplete.
   */
  private readonly renewed = new Set<Address>();
  private readonly ignored = new Set<Address>();
  private readonly startedAt = Math.round(Date.now() / 1000);
  /** The number of the first step taken by this process. */
  private readonly first: number;
  private closing: Promise<void> | undefined;
  /** The size in bytes that triggers the next compaction. */
  private compactFrom: number;

  constructor(definition: AnyNode, options: HostOptions) {
    const {
      self,
      folder,
      isFirstStart = false,
      compactAfter = DEFAULT_COMPACT_AFTER,
      timers,
      measure,
      ...rest
    } = options;
    const { leaves, inPlace, fromOthers, says, earlierVersions, ...others } = rest;
    const network = new Network(others);
    if (!network.has(self))
      throw new SynodError("badParameter", `${self} has no endpoint`, {
        hint: `\`endpoints\` has ${Object.keys(others.endpoints).join(", ") || "no nodes"}.`,
      });
    if (definition.sequential !== undefined)
      throw new SynodError("badDefinition", `${self} has \`sequential\` code, which only a model checker can run`);
    this.node = new HostedNode(definition, self, Object.keys(others.endpoints) as Address[], inPlace);
    this.options = options;
    this.compactFrom = compactAfter;
    this.patience = Object.keys(definition.timers ?? {}).map((name) => [
      name,
      options.timers?.[name] ?? DEFAULT_TIMEOUT,
    ]);
    this.journal = new Journal(join(folder, "journal.ndjson"));
    this.recover();
    const isNew = this.node.count === 0;
    // Only the other nodes know which promises were lost with the disk.
    if (isNew && !isFirstStart && (definition.replace === undefined || this.node.nodes.length === 1))
      throw new SynodError("badDefinition", `there is no journal of ${self} in ${folder}`, {
        hint: "At the first start, set `isFirstStart`. A node that lost its disk can only rejoin if it defines `replace`.",
      });
    const kind = isNew ? (isFirstStart ? "start" : "replace") : "restart";
    // Start above every step number used before the disk loss, so that trace validation cannot confuse them.
    if (kind === "replace") this.node.count = 1000 * Date.now();
    this.happen({ kind, node: self });
    this.first = this.node.count;
    this.wire = new Wire(network, (letter) => this.receive(letter));
    const failed = (failure: unknown) => this.fail(failure);
    this.begin(kind).then(() => this.proceed(), failed);
  }

  private async begin(kind: keyof typeof START_MESSAGES): Promise<void> {
    // Take the lock first, so that a node started twice by mistake cannot modify the journal.
    this.lock = await lock(this.options.folder);
    await this.wire.listen(this.options.self);
    this.journal.open();
    this.logLine(START_MESSAGES[kind](this.options.folder), kind === "replace" ? process.emitWarning : undefined);
  }

  /** The current state. The most recent steps may not have been synced yet. */
  get state(): Value {
    return this.node.state;
  }

  /** Returns operational metrics. `startedAt` is a Unix timestamp in seconds. */
  metrics(): Readonly<Record<string, number>> {
    const { startedAt, node, first, journal, wire, options } = this;
    const { size: journalBytes, slowSyncs } = journal;
    const own = options.measure?.(this.state as never);
    return { startedAt, steps: node.count - first, journalBytes, slowSyncs, connections: wire.connections, ...own };
  }

  private logLine(what: string, byDefault?: typeof process.emitWarning): void {
    (this.options.log ?? byDefault)?.(`${this.options.self} ${what}`);
  }

  /** Stops the node, whose disk can no longer be trusted. Exits the process unless it handles uncaught exceptions. */
  private fail(thrown: unknown): never {
    this.hasFailed = true;
    clearTimeout(this.later);
    for (const { timer } of this.timers.values()) clearTimeout(timer);
    this.wire.close();
    const hint = "Restart the node once its disk is writable.";
    const reason = `cannot write to the folder ${this.options.folder}: ${reasonOf(thrown)}`;
    const failure = thrown instanceof SynodError ? thrown : new SynodError("cannotWrite", reason, { hint });
    // Without a listener, throwing would bury the message in a stack trace.
    if (process.listenerCount("uncaughtException") > 0) throw failure;
    process.stderr.write(`error ${failure.code}: ${failure.message}. ${failure.hint ?? ""}\n`);
    process.exit(1);
  }

  /** Stops the node once all its steps have been synced. */
  close(): Promise<void> {
    this.closing ??= this.end();
    return this.closing;
  }

  private async end(): Promise<void> {
    const isBusy = () => !this.hasFailed && (this.isSyncing || this.lines.length > 0);
    while (isBusy()) await new Promise((resolve) => setTimeout(resolve, 1));
    for (const { timer } of this.timers.values()) clearTimeout(timer);
    // Write a final snapshot, so that a newer version of the application need not replay this version's steps.
    this.lines.push(this.stateLine());
    this.write(true);
    while (isBusy()) await new Promise((resolve) => setTimeout(resolve, 1));
    // Messages are flushed at the end of the current turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    this.wire.close();
    if (!this.hasFailed) this.journal.end();
    this.journal.close();
    this.lock?.close();
    this.logLine("has stopped");
  }

  private stateLine(): string {
    const { state, count: n, nodes } = this.node;
    return textOf({ n, node: this.options.self, state, version: NEWEST, nodes });
  }

  private recover(): void {
    const { self, folder } = this.options;
    this.node.count = 0;
    const lines = [...this.journal.read(), ...this.lines.map(lineIn)] as JournalLine[];
    const owner = lines[0]?.event?.node ?? lines[0]?.node ?? self;
    if (owner !== self)
      throw new SynodError("cannotRead", `the journal in ${folder} belongs to ${owner}, not to ${self}`);
    const now = this.node.identity.addressesOf(roleOf(self)).length;
    const before = lines[0]?.nodes?.filter((each) => roleOf(each) === roleOf(self)).length ?? now;
    if (before !== now)
      throw new SynodError("badParameter", `${self} started as one of ${before} nodes, and is now one of ${now}`, {
        hint: "The number of nodes cannot change after the first start.",
      });
    const newer = lines.find(({ version = NEWEST }) => version > NEWEST);
    if (newer !== undefined)
      throw new SynodError("cannotRead", `the journal in ${folder} has a newer format version (${newer.version})`, {
        hint: `This release reads journals up to version ${NEWEST}. Upgrade to a newer one.`,
      });
    for (const { event, sentIn = 0 } of lines)
      if (event?.kind === "deliver" && sentIn >= RENEWED) this.renewed.add(event.from);
    const known = lines.findLastIndex(({ state }) => state !== undefined);
    const replayed = lines.slice(Math.max(known, 0));
    // Each process starts with a line that has its version, so all of these lines have the same one.
    const { definition } = this.node;
    this.node.definition = this.options.earlierVersions?.[replayed[0]?.version ?? NEWEST] ?? definition;
    for (const { n, event, sends, state } of replayed) {
      if (state !== undefined) Object.assign(this.node, { state, count: n });
      else if (event !== undefined && digestOf(this.node.take(event) ?? []) !== sends)
        throw new SynodError("cannotRead", `event ${n} in the journal of ${event.node} has a different result now`, {
          hint: "The code has changed since the journal was written. Run the old version again and stop it with close().",
        });
    }
    this.node.definition = definition;
  }

  /** Takes a step and returns whether the event had any effect. */
  private happen(event: HostedEvent, sentIn?: number): boolean {
    const { node, options } = this;
    let letters: readonly Posted[] | undefined;
    try {
      letters = node.take(event);
    } catch (failure) {
      if (isBeginning(event)) throw failure;
      // Treat the message as lost. The node must survive it no matter how often it is retransmitted.
      process.emitWarning(failure as Error);
      if (options.inPlace) this.recover();
      return false;
    }
    if (letters === undefined) return false;
    const begun = event.kind !== "restart" && { nodes: node.nodes };
    const state = event.kind !== "start" && { state: node.state };
    const start = isBeginning(event) && { version: NEWEST, ...begun, ...state };
    const cause = sentIn !== undefined && { sentIn };
    this.lines.push(textOf({ n: node.count, event, ...cause, sends: digestOf(letters), ...start }));
    for (const letter of letters) {
      const leaves = isBeginning(event) ? undefined : options.leaves?.[letter.type];
      (leaves === undefined ? this.letters : leaves === "later" ? this.deferred : this.immediate).push(letter);
    }
    return true;
  }

  private receive({ from, message, sentIn }: Letter): void {
    const { endpoints, fromOthers, self } = this.options;
    if (this.closing !== undefined || this.hasFailed || !Object.hasOwn(this.node.definition.on, message.type)) return;
    // A server from another cluster must never count toward a majority in this one.
    const mayNot =
      fromOthers?.includes(message.type) === false || this.node.identity.addressesOf(roleOf(from)).length > 0;
    if (mayNot && !Object.hasOwn(endpoints, from)) return;
    if (sentIn >= RENEWED && Object.hasOwn(endpoints, from)) this.renewed.add(from);
    else if (this.renewed.has(from)) {
      const advice = "start it with its latest folder, or with an empty one without isFirstStart";
      if (!this.ignored.has(from)) this.logLine(`ignores ${from}: ${advice}`, process.emitWarning);
      this.ignored.add(from);
      return;
    }
    this.ignored.delete(from);
    const hasActed = this.happen({ kind: "deliver", node: self, from, message }, sentIn);
    // Batch the journal writes for messages that arrive together.
    if (this.due === undefined) setImmediate(() => this.proceed());
    this.due ??= new Set();
    for (const [name, { from: starts, until }] of this.patience) {
      // Messages that a node sends to itself do not stop its timers.
      if (from !== self && (until?.includes(message.type) ?? hasActed)) {
        this.stop(name);
        this.due.delete(name);
      }
      if (starts?.includes(message.type)) this.due.add(name);
    }
  }

  /** Takes the enabled actions, starts and stops timers, and writes the journal. */
  private proceed(): void {
    const { node, options, due } = this;
    this.due = undefined;
    if (this.closing !== undefined || this.hasFailed) return this.write();
    const taken = Object.entries(node.definition.actions ?? {}).filter(
      ([action, step]) => node.isEnabled(step) && this.happen({ kind: "act", node: options.self, action }),
    );
    // The actions may still be enabled.
    if (taken.length > 0) setImmediate(() => this.closing === undefined && this.proceed());
    for (const [name, patience] of this.patience) {
      if (!node.isEnabled(node.definition.timers?.[name])) this.stop(name);
      else if (patience.from === undefined || due?.has(name)) this.start(name, patience);
    }
    const status = options.says?.(this.state as never) ?? this.lastStatus;
    if (status !== this.lastStatus) this.logLine(status);
    this.lastStatus = status;
    this.write();
  }

  private start(name: string, { after, atMost = LONGEST_DELAY }: Patience): void {
    const clock = this.timers.get(name) ?? { expirations: 0 };
    this.timers.set(name, clock);
    if (clock.timer !== undefined) return;
    const delay = Math.min(after * 2 ** clock.expirations, atMost) * (1 + Math.random());
    clock.timer = setTimeout(() => {
      delete clock.timer;
      clock.expirations++;
      if (this.node.isEnabled(this.node.definition.timers?.[name]))
        this.happen({ kind: "timeout", node: this.options.self, timer: name });
      this.proceed();
    }, delay);
  }

  private stop(name: string): void {
    clearTimeout(this.timers.get(name)?.timer);
    this.timers.delete(name);
  }

  /**
   * Writes all pending lines, and syncs them if any messages are waiting. If none are, no other node depends on these
   * lines and it is safe to lose them in a power failure. The exception is the first line, which records the node's
   * start and is always synced.
   */
  private write(isUrgent = false): void {
    const { journal, hasFailed } = this;
    if (!journal.isOpen || hasFailed) return;
    const isFirst = journal.size === 0;
    this.change(() => journal.append(this.lines.splice(0)));
    if (isUrgent || this.immediate.length > 0) this.sendFree();
    else if (this.deferred.length > 0) this.later ??= setTimeout(() => this.sendFree(), MAX_DEFERRAL);
    if (this.isSyncing) return;
    this.isSyncing = isUrgent || isFirst || this.letters.length > 0 || journal.size > this.compactFrom;
    if (!this.isSyncing) return;
    const letters = this.letters.splice(0);
    journal.sync((failure) => {
      if (failure) this.fail(failure);
      // A later write may have failed in the meantime, leaving only some of its lines on disk.
      if (this.hasFailed) return;
      this.isSyncing = false;
      for (const letter of letters) this.send(letter);
      this.sendFree();
      this.compact();
      this.write();
    });
  }

  /** Replaces an oversized journal with a snapshot of the current state, which includes any unsynced steps. */
  private compact(): void {
    const { journal, letters } = this;
    if (journal.size <= this.compactFrom) return;
    this.change(() => journal.compact(this.stateLine()));
    // Raise the threshold, or a large state would be rewritten after every step.
    this.compactFrom = Math.max(this.compactFrom, 2 * journal.size);
    this.letters = [];
    for (const letter of letters) this.send(letter);
  }

  /** Performs a journal operation, and stops the node if it fails. */
  private change(how: () => void): void {
    try {
      how();
    } catch (failure) {
      this.fail(failure);
    }
  }

  private sendFree(): void {
    // Write before sending, so that only a power failure can lose the event behind a message that was sent.
    this.change(() => this.journal.append(this.lines.splice(0)));
    clearTimeout(this.later);
    this.later = undefined;
    for (const letter of [...this.immediate.splice(0), ...this.deferred.splice(0)]) this.send(letter);
    // Flush now, because a sync may follow and block the process.
    flush();
  }

  private send({ to, text }: Posted): void {
    // Deliver ahead of other events, so that the effects are written while messages to other nodes are in flight.
    if (to === this.options.self) process.nextTick(() => this.receive(fromJson(text) as Letter));
    else this.wire.sendText(to, text);
  }
}

export type { Host };
