/**
 * Runs one node of a model as a process, with a real network, clock and disk. The journal is a write-ahead log: by
 * default an event is synced before its messages are sent, so a Paxos promise survives a crash. Journaling events is
 * enough, because handlers are pure and replaying them restores the same state.
 */
import { existsSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { clearInterval, clearTimeout, setImmediate, setInterval, setTimeout } from "node:timers";
import {
  type AnyNode,
  detached,
  fromJson,
  type Message,
  type NodeDefinition,
  reasonOf,
  roleOf,
  SynodError,
  type Value,
} from "../../../src/internal.ts";
import { type Beginning, beginningAfter, identityAfter, restoredOrigin, START_MESSAGES } from "./beginning.ts";
import type { Letter } from "./caller.ts";
import { CompactionPolicy, isLargeState } from "./compaction.ts";
import { flush, NEWEST } from "./connection.ts";
import { admissionOf } from "./gate.ts";
import { digestOf, type HostedEvent, HostedNode, isBeginning, type Posted } from "./hosted-node.ts";
import type { Identity } from "./identity.ts";
import { JOURNAL, Journal, type JournalLine, lineIn, saveSnapshot, textOf } from "./journal.ts";
import { lock } from "./lock.ts";
import { type HostOptions, networkIn } from "./options.ts";
import { Peers } from "./peers.ts";
import { Progress } from "./progress.ts";
import { bindingIn, replay, requireOwn, truncation } from "./replay.ts";
import { Timers } from "./timers.ts";
import { isUnsupported } from "./unsupported.ts";
import { Wire } from "./wire.ts";

/** How long a message marked `later` may be held, in milliseconds. */
const MAX_DEFERRAL = 10;
/** The interval in milliseconds at which a host checks its journal and its peers. */
const CHECK_INTERVAL = 500;
/** Lines are written as soon as they have this many characters, so that no batch exceeds the journal's limit. */
const MAX_BATCH = 1 << 20;

/**
 * Starts a node and returns its host. Throws SYN006 if the node declares something that only a model checker can run,
 * and SYN024 if the journal is corrupt or was written by a different application. Later failures reject `ready` or
 * `stopped`, and so end the process unless the application handles them.
 */
export function host<Local extends object, M extends Message, Recorded>(
  node: NodeDefinition<Local, M, Recorded>,
  options: HostOptions,
): Host {
  return new Host(node, options);
}

/** A running node, as returned by `host`. */
class Host {
  /** Resolves once the node has locked its folder and is listening. Rejects if it cannot do either. */
  readonly ready: Promise<void>;
  /** Resolves after `close`. Rejects if the node stops by itself, as when its disk is full or its folder is deleted. */
  readonly stopped: Promise<void>;
  private settle: (failure?: SynodError) => void = () => undefined;
  private readonly definition: AnyNode;
  private readonly node: HostedNode;
  private readonly options: HostOptions;
  private readonly journal: Journal;
  private readonly progress: Progress;
  private readonly policy: CompactionPolicy;
  private readonly wire: Wire;
  private readonly peers: Peers;
  private readonly timers: Timers;
  private readonly identity: Identity | undefined;
  /** The identity, or else the origin, that this process has written to the journal. */
  private savedIdentity: string | undefined;
  /** See `salvage` in `HostOptions`. */
  private salvaged: Value | undefined;
  /** Whether the first step must store the state, because the journal would otherwise depend on the initial state. */
  private readonly mustStoreState: boolean;
  /** Whether the node may have sent a binding message. */
  private hasHistory: boolean;
  /** Unwritten lines, and messages waiting for a sync. Both are serialized early because the state may change. */
  private readonly lines: string[] = [];
  private readonly letters: Posted[] = [];
  private batchLength = 0;
  /** Messages that do not wait for a sync. Deferred messages are sent along with the next batch. */
  private readonly immediate: Posted[] = [];
  private readonly deferred: Posted[] = [];
  /** The timer that sends deferred messages if no other messages come along. */
  private later: NodeJS.Timeout | undefined;
  private checks: NodeJS.Timeout | undefined;
  private willProceed = false;
  private isSyncing = false;
  private compacting: Promise<void> | undefined;
  /** The most recently logged description of the state. */
  private lastStatus = "";
  private lock: { close(): void } | undefined;
  private hasFailed = false;
  private readonly startedAt = Math.round(Date.now() / 1000);
  /** The number of the first step taken by this process. */
  private readonly first: number;
  private closing: Promise<void> | undefined;

  constructor(definition: AnyNode, options: HostOptions) {
    const { self, folder, hasIdentity, large = {} } = options;
    const network = networkIn(options);
    this.definition = definition;
    this.options = options;
    this.node = new HostedNode(definition, self, network.addresses, options.inPlace, Object.keys(large));
    this.policy = new CompactionPolicy(options.compactAfter);
    this.timers = new Timers(Object.keys(definition.timers ?? {}), options.timers ?? {}, (name) => this.fire(name));
    this.journal = new Journal(join(folder, JOURNAL));
    this.progress = new Progress(folder);
    const lines = this.load();
    const kind = beginningAfter(lines, this.node, options);
    this.hasHistory = kind === "restart" && lines[0]?.event?.kind !== "replace";
    const { state, startsFrom } = (kind === "restart" ? undefined : options.firstState?.(kind)) ?? {};
    this.node.firstState = state;
    this.mustStoreState = options.firstState !== undefined && lines.every((line) => line.state === undefined);
    this.salvaged = options.salvage?.(lines, this.state as never);
    const about = { ...options, nodes: network.addresses, hasHistory: () => this.hasHistory, startsFrom };
    this.identity = hasIdentity ? identityAfter(lines, kind, about, (failure) => this.fail(failure)) : undefined;
    const receiver = { receive: (letter: Letter) => this.receive(letter), wants: (offer: Letter) => this.wants(offer) };
    this.wire = new Wire({ network, identity: this.identity }, receiver);
    if (lines.some(({ isUpgraded }) => isUpgraded)) this.wire.endUpgrade();
    const others = network.addresses.filter((each) => each !== self);
    this.peers = new Peers(others, lines, this.wire, (what, byDefault) => this.logLine(what, byDefault));
    // Start above every step number used before the disk loss, so that trace validation cannot confuse them.
    if (kind === "replace") this.node.count = 1000 * Date.now();
    this.happen({ kind, node: self });
    this.first = this.node.count;
    this.stopped = new Promise((resolve, reject) => {
      this.settle = (failure) => (failure === undefined ? resolve() : reject(failure));
    });
    this.ready = this.begin(kind);
  }

  /** Restores the state from the journal, and returns its lines. */
  private load(): readonly JournalLine[] {
    const { folder, self, isFirstStart, restored } = this.options;
    // Read this first, because another process may still be writing to the folder.
    const synced = this.progress.read();
    const lines: JournalLine[] = [];
    let since = performance.now();
    // The first line is usually a snapshot, which a compaction would not make any faster to load.
    for (const line of this.journal.read()) if (lines.push(line) === 1) since = performance.now();
    requireOwn(lines, this.node, folder);
    if (restored !== undefined && lines.length > 0)
      throw new SynodError("alreadyThere", `cannot restore into ${folder}: it already has a journal`, {
        hint: "Use an empty folder. If this node has been restored already, start it without the option.",
      });
    this.replay(lines);
    this.policy.work = performance.now() - since;
    // A node whose journal is gone altogether rejoins like one that has lost its disk.
    if (this.node.count < synced && (isFirstStart || existsSync(join(folder, JOURNAL))))
      throw truncation(folder, this.node.count, synced);
    if (restored === undefined) return lines;
    const origin = restoredOrigin(restored.identity);
    const snapshot = { n: 1, node: self, version: NEWEST, nodes: this.node.nodes, state: restored.state, origin };
    this.lines.push(textOf(snapshot));
    this.replay([snapshot]);
    return [snapshot];
  }

  private replay(lines: readonly JournalLine[]): void {
    const { folder: place, earlierVersions, binding } = this.options;
    const definitionOf = (version: number) => earlierVersions?.[version] ?? this.definition;
    replay(this.node, lines, { place, definitionOf, binding });
  }

  private async begin(kind: Beginning): Promise<void> {
    const { folder, self } = this.options;
    try {
      // Take the lock first, so that a node started twice by mistake cannot modify the journal.
      this.lock = await lock(folder);
      await this.wire.listen(self);
      // The record of a journal that is gone would make the new one look truncated.
      if (kind === "replace") this.progress.record(0);
      this.journal.open();
      // This syncs before any connection is accepted, so a new identity is on disk when others learn it.
      this.write(true);
    } catch (failure) {
      this.fail(failure);
    }
    // The failure is reported once, by `ready`.
    if (this.hasFailed) return await this.stopped;
    this.logLine(START_MESSAGES[kind](folder), kind === "replace" ? process.emitWarning : undefined);
    this.checks = setInterval(() => this.check(), CHECK_INTERVAL).unref();
    this.check();
    this.proceed();
  }

  private check(): void {
    if (this.attempt(() => this.journal.requireIntact())) this.peers.check();
  }

  /** The current state. The most recent steps may not have been synced yet. */
  get state(): Value {
    return this.node.state;
  }

  /** Returns operational metrics. `startedAt` is a Unix timestamp in seconds. */
  metrics(): Readonly<Record<string, number>> {
    const { startedAt, node, first, journal, wire, peers, options } = this;
    const { size: journalBytes, slowSyncs } = journal;
    const ofHost = { startedAt, steps: node.count - first, journalBytes, slowSyncs, connections: wire.connections };
    return { ...ofHost, ...peers.metrics(), ...options.measure?.(this.state as never) };
  }

  /** Writes the current state to a file without interrupting the node. Rejects with SYN030 if that fails. */
  async backup(path: string): Promise<void> {
    const { folder, self, isComplete = () => true } = this.options;
    if (typeof path !== "string" || dirname(resolve(path)) === resolve(folder))
      throw new SynodError("badParameter", "a backup needs the path of a file outside the node's own folder");
    if (this.hasFailed || !isComplete(this.state as never))
      throw new SynodError("cannotWrite", `${self} has failed or is still recovering, so it cannot write a backup`);
    await saveSnapshot(path, { ...this.snapshot(), isBackup: true });
  }

  private logLine(what: string, byDefault?: typeof process.emitWarning): void {
    (this.options.log ?? byDefault)?.(`${this.options.self} ${what}`);
  }

  /** Stops the node, whose disk or definition can no longer be trusted. */
  private fail(thrown: unknown): void {
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.disconnect();
    this.journal.close();
    // A compaction may still be writing to the folder.
    void Promise.resolve(this.compacting).then(() => {
      this.release();
      const hint = "Restart the node once its disk is writable.";
      const reason = `cannot write to the folder ${this.options.folder}: ${reasonOf(thrown)}`;
      this.settle(thrown instanceof SynodError ? thrown : new SynodError("cannotWrite", reason, { hint }));
    });
  }

  private disconnect(): void {
    clearTimeout(this.later);
    clearInterval(this.checks);
    this.timers.stopAll();
    this.wire.close();
  }

  private release(): void {
    this.journal.close();
    this.progress.close();
    this.lock?.close();
  }

  /** Stops the node once all its steps have been synced. */
  close(): Promise<void> {
    this.closing ??= this.end();
    return this.closing;
  }

  private async end(): Promise<void> {
    const { atClose } = this.options;
    await this.ready.catch(() => undefined);
    this.timers.stopAll();
    if (atClose !== undefined && !this.hasFailed) this.fire(atClose);
    await this.syncAll();
    // Messages are flushed at the end of the current turn of the event loop.
    await new Promise((resolve) => setImmediate(resolve));
    this.disconnect();
    await this.compacting;
    // The folder may belong to another process by now.
    if (this.hasFailed) return;
    // Write a final snapshot, so that a newer version of the application need not replay this version's steps.
    if (this.policy.isAutomatic && isLargeState(this.state)) await this.compact();
    else this.lines.push(textOf(this.snapshot()));
    await this.syncAll();
    await this.compacting;
    if (!this.attempt(() => this.journal.end())) return;
    this.release();
    this.logLine("has stopped");
    this.settle();
  }

  private async syncAll(): Promise<void> {
    const idle = async () => {
      while (this.isSyncing && !this.hasFailed) await new Promise((resolve) => setTimeout(resolve, 1));
    };
    await idle();
    this.write(true);
    await idle();
  }

  /** Returns a line with a copy of the state, which later steps do not change. */
  private snapshot(): JournalLine {
    const { count: n, nodes } = this.node;
    const { value: identity, origin } = this.identity ?? {};
    const salvaged = this.options.salvage?.([{ n, salvaged: this.salvaged }], this.state as never);
    this.salvaged = salvaged;
    const about = { version: NEWEST, nodes, renewed: [...this.peers.renewed], identity, origin, salvaged };
    const isUpgraded = this.wire.isUpgraded || undefined;
    return { n, node: this.options.self, state: detached(this.state), ...about, isUpgraded };
  }

  /** Takes a step and returns whether the event had any effect. */
  private happen(event: HostedEvent, sentIn?: number): boolean {
    if (this.hasFailed) return false;
    const { node, options } = this;
    const since = performance.now();
    let letters: readonly Posted[] | undefined;
    try {
      letters = node.take(event);
    } catch (failure) {
      if (isBeginning(event)) throw failure;
      if (isUnsupported(failure)) this.fail(failure);
      else this.dropStep(failure);
      return false;
    }
    if (letters === undefined) return false;
    const binds = options.binding && bindingIn(letters, options.binding);
    if (binds) this.hasHistory = true;
    const known = this.identity?.value ?? this.identity?.origin;
    const news = known === this.savedIdentity ? undefined : this.identity;
    this.savedIdentity = known;
    const sends = digestOf(letters);
    const line = { n: node.count, event, sentIn, sends, binds, identity: news?.value, origin: news?.origin };
    this.addLine(isBeginning(event) ? { ...line, ...this.fieldsOfBeginning(event) } : line);
    for (const letter of letters) {
      const leaves = isBeginning(event) ? undefined : options.leaves?.[letter.type];
      (leaves === undefined ? this.letters : leaves === "later" ? this.deferred : this.immediate).push(letter);
    }
    this.policy.work += performance.now() - since;
    return true;
  }

  private addLine(line: JournalLine): void {
    let text = textOf(line);
    if (!this.wire.isUpgraded && this.options.endsUpgrade?.(text)) {
      this.wire.endUpgrade();
      text = textOf({ ...line, isUpgraded: true });
    }
    this.lines.push(text);
    this.batchLength += text.length;
  }

  /** Treats a message as lost. The node must survive it no matter how often it is retransmitted. */
  private dropStep(failure: unknown): void {
    process.emitWarning(failure as Error);
    const pending = this.lines.map(lineIn) as JournalLine[];
    if (this.options.inPlace) this.attempt(() => this.replay([...this.journal.read(), ...pending]));
  }

  private fieldsOfBeginning({ kind }: HostedEvent): Partial<JournalLine> {
    const { nodes, state } = this.node;
    if (kind === "start") return { version: NEWEST, nodes, ...(this.mustStoreState && { state }) };
    if (kind === "replace") return { version: NEWEST, nodes, state };
    return isLargeState(state) && !this.mustStoreState ? { version: NEWEST } : { version: NEWEST, state };
  }

  private receive(letter: Letter): void {
    const { from, message, sentIn } = letter;
    const { endpoints, fromOthers, self, gate } = this.options;
    if (this.closing !== undefined || this.hasFailed || !Object.hasOwn(this.definition.on, message.type)) return;
    if (!Object.hasOwn(endpoints, from)) {
      // A server from another cluster must never count toward a majority in this one.
      const hasRoleOfNodes = this.node.identity.addressesOf(roleOf(from)).length > 0;
      if (hasRoleOfNodes || fromOthers?.includes(message.type) === false) return;
    } else if (!this.peers.admit(from, sentIn)) return;
    const admission = this.journal.isFull ? "skip" : admissionOf(gate, this.state, letter);
    if (typeof admission === "object" && !this.journal.isStalled)
      this.wire.send({ from: self, to: from, message: admission.answer, sentIn: this.node.count });
    const hasActed = admission === "deliver" && this.deliver(letter);
    // A skipped message still shows that its sender is alive.
    this.timers.notice(message.type, from === self, hasActed);
    // Batch the journal writes for messages that arrive together.
    if (!this.willProceed) setImmediate(() => this.proceed());
    this.willProceed = true;
  }

  private deliver({ from, message, sentIn }: Letter): boolean {
    const prepared = this.options.prepared?.(message, this.wire.isUpgrading) ?? message;
    const hasActed = this.happen({ kind: "deliver", node: this.options.self, from, message: prepared }, sentIn);
    if (this.batchLength > MAX_BATCH) this.write();
    return hasActed;
  }

  private deliverReleased(): void {
    while (!this.journal.isFull) {
      const letter = this.options.gate?.release(this.state as never);
      if (letter === undefined) return;
      this.deliver(letter);
    }
  }

  private wants({ message }: Letter): boolean {
    const { large = {} } = this.options;
    const { type, summary } = message as Message & { readonly summary: never };
    return Object.hasOwn(large, type) && Boolean(large[type]?.isWanted(this.state as never, summary));
  }

  private fire(timer: string): void {
    if (this.node.isEnabled(this.definition.timers?.[timer]))
      this.happen({ kind: "timeout", node: this.options.self, timer });
    this.proceed();
  }

  /** Takes the enabled actions, starts and stops timers, and writes the journal. */
  private proceed(): void {
    const { node, options, definition } = this;
    this.willProceed = false;
    if (this.closing !== undefined || this.hasFailed) return this.write();
    this.deliverReleased();
    const taken = Object.entries(definition.actions ?? {}).filter(
      ([action, step]) => node.isEnabled(step) && this.happen({ kind: "act", node: options.self, action }),
    );
    if (this.hasFailed) return;
    // The actions may still be enabled.
    if (taken.length > 0) setImmediate(() => this.closing === undefined && this.proceed());
    this.timers.update((name) => node.isEnabled(definition.timers?.[name]));
    const status = options.says?.(this.state as never) ?? this.lastStatus;
    const isNews = status !== this.lastStatus;
    this.lastStatus = status;
    // Sync, because an operator may act on the new status, for example by replacing the next disk.
    this.write(isNews);
    if (isNews) this.logLine(status);
  }

  /**
   * Writes all pending lines, and syncs them if any messages are waiting. If none are, no other node depends on these
   * lines and it is safe to lose them in a power failure.
   */
  private write(isUrgent = false): void {
    const { journal, policy } = this;
    if (!journal.isOpen || !this.append()) return;
    if (isUrgent || this.immediate.length > 0) this.sendFree();
    else if (this.deferred.length > 0) this.later ??= setTimeout(() => this.sendFree(), MAX_DEFERRAL);
    if (this.compacting === undefined && policy.isDue(journal.size)) void this.compact();
    if (this.isSyncing || !(isUrgent || this.letters.length > 0)) return;
    this.isSyncing = true;
    const letters = this.letters.splice(0);
    const { count } = this.node;
    journal.sync((failure) => {
      if (failure) this.fail(failure);
      // A later write may have failed in the meantime, leaving only some of its lines on disk.
      if (!this.attempt(() => this.progress.record(count))) return;
      this.isSyncing = false;
      for (const letter of letters) this.send(letter);
      this.sendFree();
      this.write();
    });
  }

  /** Starts to replace the journal with a snapshot. All lines must have been appended. */
  private compact(): Promise<void> {
    const { journal, policy } = this;
    const run = async () => policy.adaptTo(await journal.compact(this.snapshot()));
    policy.work = 0;
    this.compacting = run()
      .catch((failure) => this.fail(failure))
      .finally(() => {
        this.compacting = undefined;
      });
    return this.compacting;
  }

  /** Performs a disk operation unless the node has failed, and stops the node if it throws. Returns whether it ran. */
  private attempt(operation: () => void): boolean {
    try {
      if (!this.hasFailed) operation();
    } catch (failure) {
      this.fail(failure);
    }
    return !this.hasFailed;
  }

  private append(): boolean {
    this.batchLength = 0;
    return this.attempt(() => this.journal.append(this.lines.splice(0)));
  }

  private sendFree(): void {
    // Write before sending, so that only a power failure can lose the event behind a message that was sent.
    if (!this.append()) return;
    clearTimeout(this.later);
    this.later = undefined;
    // A node whose disk hangs must fall silent, so that the others stop relying on it.
    if (this.journal.isStalled) return;
    for (const letter of [...this.immediate.splice(0), ...this.deferred.splice(0)]) this.send(letter);
    // Flush now, because a sync may follow and block the process.
    flush();
  }

  private send({ to, type, text, large }: Posted): void {
    if (large !== undefined) {
      const offer = { type, summary: this.options.large?.[type]?.summaryOf(large.message as never) };
      this.wire.sendLarge(large, offer);
    }
    // Deliver ahead of other events, so that the effects are written while messages to other nodes are in flight.
    else if (to === this.options.self) process.nextTick(() => this.receive(fromJson(text) as Letter));
    else this.wire.sendText(to, text);
  }
}

export type { Host };
