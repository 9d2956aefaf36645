/**
 * A node of a model as a process, with real messages, clocks and disks. Its journal is a write-ahead log: by default,
 * an event is on disk before its messages leave, so a promise survives a crash. The journal has events only: handlers
 * are pure, so a replay leads to the same state.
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

/** The delay of a timer, which a model leaves open. */
export interface Patience {
  /** Milliseconds, times a random factor from 1 to 2. Until it is stopped, they double each time, up to `atMost`. */
  readonly after: number;
  readonly atMost?: number;
  /** The types of messages that start the timer; by default it starts whenever its step is enabled. */
  readonly from?: readonly string[];
  /** The types of messages that stop the timer; by default any message that has an effect does. */
  readonly until?: readonly string[];
}

export interface HostOptions extends NetworkOptions {
  /** The address of this node, as in `server 1`. */
  readonly self: Address;
  /** The folder of its journal. */
  readonly folder: string;
  /**
   * Whether the whole system starts for the first time. Otherwise a node without a journal has lost its disk, and takes
   * the place of a destroyed one (`replace`).
   */
  readonly isFirstStart?: boolean;
  readonly timers?: Readonly<Record<string, Patience>>;
  /**
   * When messages of these types leave; by default when the journal is on disk up to their event. Messages that do not
   * depend on unsynced events can leave `at once`, or `later`: with others, or after 10 ms.
   */
  readonly leaves?: Readonly<Record<string, "at once" | "later">>;
  /** Types of messages that nodes without an endpoint, such as clients, may send; by default all. */
  readonly fromOthers?: readonly string[];
  /** The size in bytes at which the journal is replaced by a snapshot of the state; by default 64 MB. */
  readonly compactAfter?: number;
  /** Returns a description of the state. The log has a line for each change of it. */
  readonly says?: (state: never) => string;
  /** Returns numbers of the state for `metrics`. */
  readonly measure?: (state: never) => Readonly<Record<string, number>>;
  /**
   * Whether handlers change the state itself, which is many times faster than a draft of it. The state must have only
   * one reference to each Map, Set, list and record that they change, and they must return nothing.
   */
  readonly inPlace?: boolean;
}

const PATIENCE: Patience = { after: 200, atMost: 5000 };
const SAYINGS = {
  start: () => "starts for the first time",
  restart: () => "starts again",
  replace: (folder: string) =>
    `has no journal in ${resolve(folder)}. ` +
    "If all start for the first time, end them, delete their folders, and set isFirstStart",
};
/** Half of the longest delay of a timer in Node, in milliseconds: the random factor may double it. */
const LONGEST_DELAY = 2 ** 30;
const MOST_BYTES = 1 << 26;
/** Milliseconds that a message may wait if it leaves `later`. */
const MOST_WAIT = 10;

/**
 * Starts a node, and returns it. Throws SYN024 for a journal that is damaged, or of another program. If the port is
 * taken or the disk is full, the process ends with an error, which a listener for `uncaughtException` gets.
 */
export function host<Local extends object, M extends Message, Recorded>(
  node: NodeDefinition<Local, M, Recorded>,
  options: HostOptions,
): Host {
  return new Host(node, options);
}

class Host {
  private readonly node: HostedNode;
  private readonly options: HostOptions;
  private readonly journal: Journal;
  private readonly wire: Wire;
  private readonly patience: readonly (readonly [string, Patience])[];
  private readonly timers = new Map<string, { timer?: NodeJS.Timeout; vain: number }>();
  /** Lines to be written, and messages that wait for the disk: as texts, since the state may change first. */
  private lines: string[] = [];
  private letters: Posted[] = [];
  /** Messages that do not wait for the disk; deferred ones leave with others. */
  private immediate: Posted[] = [];
  private deferred: Posted[] = [];
  /** The timer for deferred messages that no others follow. */
  private later: NodeJS.Timeout | undefined;
  /** The timers that messages have started since `goOn`. */
  private due: Set<string> | undefined;
  private isSyncing = false;
  /** The last description of the state in the log. */
  private said = "";
  private lock: { close(): void } | undefined;
  private hasFailed = false;
  /** Nodes that have had a new disk, and those of them that run with the one before it: its votes are incomplete. */
  private readonly renewed = new Set<Address>();
  private readonly ignored = new Set<Address>();
  private readonly startedAt = Math.round(Date.now() / 1000);
  /** The number of the first step of this process. */
  private readonly first: number;
  private closing: Promise<void> | undefined;
  /** The size in bytes at which the journal is compacted next. */
  private compactFrom: number;

  constructor(definition: AnyNode, options: HostOptions) {
    const { self, folder, isFirstStart = false, compactAfter = MOST_BYTES, timers, measure, ...rest } = options;
    const { leaves, inPlace, fromOthers, says, ...others } = rest;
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
    this.patience = Object.keys(definition.timers ?? {}).map((name) => [name, options.timers?.[name] ?? PATIENCE]);
    this.journal = new Journal(join(folder, "journal.ndjson"));
    this.recover();
    const isNew = this.node.count === 0;
    // Only other nodes can know the promises that were lost with the disk.
    if (isNew && !isFirstStart && (definition.replace === undefined || this.node.nodes.length === 1))
      throw new SynodError("badDefinition", `there is no journal of ${self} in ${folder}`, {
        hint: "At the first start, set `isFirstStart`. A node that lost its disk can only rejoin if it defines `replace`.",
      });
    const kind = isNew ? (isFirstStart ? "start" : "replace") : "restart";
    // Greater than the number of any step before the loss of the disk, or followers would confuse them.
    if (kind === "replace") this.node.count = 1000 * Date.now();
    this.happen({ kind, node: self });
    this.first = this.node.count;
    this.wire = new Wire(network, (letter) => this.receive(letter));
    const failed = (failure: unknown) => this.fail(failure);
    this.begin(kind).then(() => this.goOn(), failed);
  }

  private async begin(kind: keyof typeof SAYINGS): Promise<void> {
    // The lock comes first: a node that is started twice by mistake must not change the journal.
    this.lock = await lock(this.options.folder);
    await this.wire.listen(this.options.self);
    this.journal.open();
    this.say(SAYINGS[kind](this.options.folder), kind === "replace" ? process.emitWarning : undefined);
  }

  /** The present state. Its last steps may not be on disk yet. */
  get state(): Value {
    return this.node.state;
  }

  /** Returns numbers for an operator. `startedAt` is in seconds since 1970. */
  metrics(): Readonly<Record<string, number>> {
    const { startedAt, node, first, journal, wire, options } = this;
    const { size: journalBytes, slowSyncs } = journal;
    const own = options.measure?.(this.state as never);
    return { startedAt, steps: node.count - first, journalBytes, slowSyncs, connections: wire.connections, ...own };
  }

  private say(what: string, byDefault?: typeof process.emitWarning): void {
    (this.options.log ?? byDefault)?.(`${this.options.self} ${what}`);
  }

  /** Ends the node, whose disk is in doubt now, and the process too unless it handles uncaught exceptions. */
  private fail(thrown: unknown): never {
    this.hasFailed = true;
    clearTimeout(this.later);
    for (const { timer } of this.timers.values()) clearTimeout(timer);
    this.wire.close();
    const hint = "Start the node again when its disk can be written.";
    const reason = `cannot write to the folder ${this.options.folder}: ${reasonOf(thrown)}`;
    const failure = thrown instanceof SynodError ? thrown : new SynodError("cannotWrite", reason, { hint });
    // Otherwise a stack trace would surround the sentence.
    if (process.listenerCount("uncaughtException") > 0) throw failure;
    process.stderr.write(`error ${failure.code}: ${failure.message}. ${failure.hint ?? ""}\n`);
    process.exit(1);
  }

  /** Ends the node when its steps are on disk. */
  close(): Promise<void> {
    this.closing ??= this.end();
    return this.closing;
  }

  private async end(): Promise<void> {
    const isBusy = () => !this.hasFailed && (this.isSyncing || this.lines.length > 0);
    while (isBusy()) await new Promise((resolve) => setTimeout(resolve, 1));
    for (const { timer } of this.timers.values()) clearTimeout(timer);
    // A later version of the program begins with this state, and need not replay the steps of this one.
    this.lines.push(this.stateLine());
    this.write(true);
    while (isBusy()) await new Promise((resolve) => setTimeout(resolve, 1));
    // Messages leave at the end of a turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    this.wire.close();
    if (!this.hasFailed) this.journal.end();
    this.journal.close();
    this.lock?.close();
    this.say("has ended");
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
      throw new SynodError("cannotRead", `the journal in ${folder} is that of ${owner}, not of ${self}`);
    const now = this.node.identity.addressesOf(roleOf(self)).length;
    const before = lines[0]?.nodes?.filter((each) => roleOf(each) === roleOf(self)).length ?? now;
    if (before !== now)
      throw new SynodError("badParameter", `${self} started as one of ${before} nodes, and is now one of ${now}`, {
        hint: "The number of nodes must stay as it was at the first start.",
      });
    const newer = lines.find(({ version = NEWEST }) => version > NEWEST);
    if (newer !== undefined)
      throw new SynodError("cannotRead", `the journal in ${folder} is of a newer version (${newer.version})`, {
        hint: `This program reads journals up to version ${NEWEST}. Use the newer one.`,
      });
    for (const { event, sentIn = 0 } of lines)
      if (event?.kind === "deliver" && sentIn >= RENEWED) this.renewed.add(event.from);
    const known = lines.findLastIndex(({ state }) => state !== undefined);
    for (const { n, event, sends, state } of lines.slice(Math.max(known, 0))) {
      if (state !== undefined) Object.assign(this.node, { state, count: n });
      else if (event !== undefined && digestOf(this.node.take(event) ?? []) !== sends)
        throw new SynodError("cannotRead", `event ${n} in the journal of ${event.node} has a different result now`, {
          hint: "The program has changed since. Start the old one once more, and end it with close().",
        });
    }
  }

  /** Takes a step. Returns whether the event has had an effect. */
  private happen(event: HostedEvent, sentIn?: number): boolean {
    const { node, options } = this;
    let letters: readonly Posted[] | undefined;
    try {
      letters = node.take(event);
    } catch (failure) {
      if (isBeginning(event)) throw failure;
      // The message counts as lost: the node must survive it, however often it is retransmitted.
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
    // A server of another system must not be counted for a majority of this one.
    const mayNot =
      fromOthers?.includes(message.type) === false || this.node.identity.addressesOf(roleOf(from)).length > 0;
    if (mayNot && !Object.hasOwn(endpoints, from)) return;
    if (sentIn >= RENEWED && Object.hasOwn(endpoints, from)) this.renewed.add(from);
    else if (this.renewed.has(from)) {
      const advice = "start it with its latest folder, or with an empty one without isFirstStart";
      if (!this.ignored.has(from)) this.say(`ignores ${from}: ${advice}`, process.emitWarning);
      this.ignored.add(from);
      return;
    }
    this.ignored.delete(from);
    const hasActed = this.happen({ kind: "deliver", node: self, from, message }, sentIn);
    // Messages that arrive together are written together.
    if (this.due === undefined) setImmediate(() => this.goOn());
    this.due ??= new Set();
    for (const [name, { from: starts, until }] of this.patience) {
      // Messages of a node to itself do not stop its timers.
      if (from !== self && (until?.includes(message.type) ?? hasActed)) {
        this.stop(name);
        this.due.delete(name);
      }
      if (starts?.includes(message.type)) this.due.add(name);
    }
  }

  /** Takes the enabled actions, starts and stops timers, and writes the journal. */
  private goOn(): void {
    const { node, options, due } = this;
    this.due = undefined;
    if (this.closing !== undefined || this.hasFailed) return this.write();
    const taken = Object.entries(node.definition.actions ?? {}).filter(
      ([action, step]) => node.isEnabled(step) && this.happen({ kind: "act", node: options.self, action }),
    );
    // They may be enabled again.
    if (taken.length > 0) setImmediate(() => this.closing === undefined && this.goOn());
    for (const [name, patience] of this.patience) {
      if (!node.isEnabled(node.definition.timers?.[name])) this.stop(name);
      else if (patience.from === undefined || due?.has(name)) this.start(name, patience);
    }
    const saying = options.says?.(this.state as never) ?? this.said;
    if (saying !== this.said) this.say(saying);
    this.said = saying;
    this.write();
  }

  private start(name: string, { after, atMost = LONGEST_DELAY }: Patience): void {
    const clock = this.timers.get(name) ?? { vain: 0 };
    this.timers.set(name, clock);
    if (clock.timer !== undefined) return;
    const delay = Math.min(after * 2 ** clock.vain, atMost) * (1 + Math.random());
    clock.timer = setTimeout(() => {
      delete clock.timer;
      clock.vain++;
      if (this.node.isEnabled(this.node.definition.timers?.[name]))
        this.happen({ kind: "timeout", node: this.options.self, timer: name });
      this.goOn();
    }, delay);
  }

  private stop(name: string): void {
    clearTimeout(this.timers.get(name)?.timer);
    this.timers.delete(name);
  }

  /**
   * Writes all lines, and syncs them if messages wait for that. Without such messages no other node depends on the last
   * lines, so a power failure may take them; only the first line, the start of the node, must not be lost.
   */
  private write(isUrgent = false): void {
    const { journal, hasFailed } = this;
    if (!journal.isOpen || hasFailed) return;
    const isFirst = journal.size === 0;
    this.change(() => journal.append(this.lines.splice(0)));
    if (isUrgent || this.immediate.length > 0) this.sendFree();
    else if (this.deferred.length > 0) this.later ??= setTimeout(() => this.sendFree(), MOST_WAIT);
    if (this.isSyncing) return;
    this.isSyncing = isUrgent || isFirst || this.letters.length > 0 || journal.size > this.compactFrom;
    if (!this.isSyncing) return;
    const letters = this.letters.splice(0);
    journal.sync((failure) => {
      if (failure) this.fail(failure);
      // A later write may have failed meanwhile, with a part of its lines on disk.
      if (this.hasFailed) return;
      this.isSyncing = false;
      for (const letter of letters) this.send(letter);
      this.sendFree();
      this.compact();
      this.write();
    });
  }

  /** Replaces a journal that is too long by a snapshot of the state, after all steps, synced or not. */
  private compact(): void {
    const { journal, letters } = this;
    if (journal.size <= this.compactFrom) return;
    this.change(() => journal.compact(this.stateLine()));
    // Otherwise a large state would be written again after each step.
    this.compactFrom = Math.max(this.compactFrom, 2 * journal.size);
    this.letters = [];
    for (const letter of letters) this.send(letter);
  }

  /** Changes the journal, or ends the node if that fails. */
  private change(how: () => void): void {
    try {
      how();
    } catch (failure) {
      this.fail(failure);
    }
  }

  private sendFree(): void {
    // Written first, so that only a power failure can take the event of a message that has left.
    this.change(() => this.journal.append(this.lines.splice(0)));
    clearTimeout(this.later);
    this.later = undefined;
    for (const letter of [...this.immediate.splice(0), ...this.deferred.splice(0)]) this.send(letter);
    // A sync may follow, which blocks this process.
    flush();
  }

  private send({ to, text }: Posted): void {
    // Before other events, so that its effects are written while the messages to other nodes are under way.
    if (to === this.options.self) process.nextTick(() => this.receive(fromJson(text) as Letter));
    else this.wire.sendText(to, text);
  }
}

export type { Host };
