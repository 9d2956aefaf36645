/**
 * Runs one node of a model as a process, with a real network, clock and disk. The journal is a write-ahead log: by
 * default an event is synced before its messages are sent, so a Paxos promise survives a crash. Journaling events is
 * enough, because handlers are pure and replaying them restores the same state.
 *
 * This file has the lifecycle. It restores the state (recovery.ts) and connects the parts that take steps
 * (dispatcher.ts), record them (recorder.ts), and write, sync and send the results (outbox.ts).
 */
import { dirname, join, resolve } from "node:path";
import { clearInterval, setImmediate, setInterval } from "node:timers";
import {
  type AnyNodeDefinition,
  type Message,
  type NodeDefinition,
  SynodError,
  summariseError,
  type Value,
} from "../../internal.ts";
import { type Beginning, beginningAfter, identityAfter, START_MESSAGES } from "./beginning.ts";
import type { Letter } from "./caller.ts";
import { CompactionPolicy, Compactor, isLargeState } from "./compaction.ts";
import { Dispatcher } from "./dispatcher.ts";
import { FailStop } from "./fail-stop.ts";
import { HostedNode } from "./hosted-node.ts";
import type { Identity } from "./identity.ts";
import { Joining } from "./joining.ts";
import { JOURNAL, Journal, saveSnapshot, textOf } from "./journal.ts";
import { lock } from "./lock.ts";
import { type HostOptions, networkIn } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { Peers } from "./peers.ts";
import { ProgressFile } from "./progress.ts";
import { Recorder } from "./recorder.ts";
import { recover } from "./recovery.ts";
import { Timers } from "./timers.ts";
import { Wire } from "./wire.ts";

/** The interval in milliseconds at which a host checks its journal and its peers. */
const CHECK_INTERVAL = 500;

/**
 * Starts a node and returns its host. Throws SYN006 if the node declares something that only a model checker can run,
 * and SYN024 if the journal is corrupt or was written by a different application. Later failures reject `ready` or
 * `stopped`, and so end the process unless the application handles them.
 *
 * Services, `unsynced` and timers with `after` are refused at once. A call of `choose`, `sync`, `resetTimer` or
 * `expired` is refused only when it happens, and stops the node, or makes `host` throw if the node is starting. That
 * step is not journaled, so the journal still opens.
 *
 * The host persists the durable fields of any `defineNode` node, fires its timers and handles restarts. To validate the
 * journals with `synod follow`, export a `HostedSystem`, which has the form `{ name, nodeOf }`.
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
  private readonly node: HostedNode;
  private readonly options: HostOptions;
  private readonly journal: Journal;
  private readonly progress: ProgressFile;
  private readonly policy: CompactionPolicy;
  private readonly wire: Wire;
  private readonly peers: Peers;
  private readonly timers: Timers;
  private readonly recorder: Recorder;
  private readonly compactor: Compactor;
  private readonly outbox: Outbox;
  private readonly dispatcher: Dispatcher;
  private readonly identity: Identity | undefined;
  private readonly joining: Joining | undefined;
  private readonly failStop = new FailStop((thrown) => this.stopAfter(thrown));
  private checks: NodeJS.Timeout | undefined;
  private lock: { close(): void } | undefined;
  private readonly startedAt = Math.round(Date.now() / 1000);
  private closing: Promise<void> | undefined;

  constructor(definition: AnyNodeDefinition, options: HostOptions) {
    const { self, folder, hasIdentity, large = {} } = options;
    const { failStop } = this;
    const network = networkIn(options);
    const log = (what: string, byDefault?: typeof process.emitWarning) => this.logLine(what, byDefault);
    const receive = (letter: Letter) => this.dispatcher.receive(letter);
    const fire = (timer: string) => this.dispatcher.fire(timer);
    this.options = options;
    this.node = new HostedNode(definition, self, network.addresses, options.inPlace, Object.keys(large));
    this.policy = new CompactionPolicy(options.compactAfter);
    this.timers = new Timers(Object.keys(definition.timers ?? {}), options.timers ?? {}, fire);
    this.journal = new Journal(join(folder, JOURNAL));
    this.progress = new ProgressFile(folder);
    const { node, policy, timers, journal, progress } = this;

    const { lines, unwritten, work } = recover({ definition, options, node, journal }, progress);
    policy.work = work;
    const kind = beginningAfter(lines, node, options);
    const past = {
      hasHistory: kind === "restart" && lines[0]?.event?.kind !== "replace",
      mustStoreState: options.firstState !== undefined && lines.every((line) => line.state === undefined),
      salvaged: options.salvage?.(lines, node.state as never),
    };

    const hooks = { hasHistory: () => this.recorder.hasHistory, onNews: () => this.joining?.review(), failStop };
    const identity = hasIdentity ? identityAfter(lines, kind, node, options, hooks) : undefined;
    this.identity = identity;
    this.wire = new Wire({ network, identity }, { receive, wants: (offer) => this.dispatcher.wants(offer) });
    for (const { isUpgraded, needs = isUpgraded ? 4 : 0 } of lines) this.wire.requireVersion(needs);
    const others = network.addresses.filter((each) => each !== self);
    this.peers = new Peers(others, lines, this.wire, log);

    const parts = { options, node, journal, policy, wire: this.wire, peers: this.peers, failStop };
    this.recorder = new Recorder({ ...parts, identity }, past);
    this.compactor = new Compactor({ ...parts, snapshot: () => this.recorder.snapshot() });
    this.outbox = new Outbox({ ...parts, progress, compactor: this.compactor, receive });
    const { recorder, outbox } = this;
    const isClosing = () => this.closing !== undefined;
    const moreParts = { ...parts, recorder, outbox, isClosing, log };
    this.dispatcher = new Dispatcher({ ...moreParts, definition, timers, identity });
    const { compactor, dispatcher } = this;
    this.joining = identity && new Joining({ ...moreParts, identity, compactor, dispatcher });

    for (const line of unwritten) outbox.addSnapshot(line);
    dispatcher.beginWith(kind);
    this.stopped = new Promise((resolve, reject) => {
      this.settle = (failure) => (failure === undefined ? resolve() : reject(failure));
    });
    this.ready = this.begin(kind);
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
      this.outbox.write(true);
    } catch (failure) {
      this.failStop.fail(failure);
    }
    // The failure is reported once, by `ready`.
    if (this.failStop.hasFailed) return await this.stopped;
    this.logLine(START_MESSAGES[kind](folder), kind === "replace" ? process.emitWarning : undefined);
    this.checks = setInterval(() => this.check(), CHECK_INTERVAL).unref();
    this.check();
    this.dispatcher.proceed();
  }

  private check(): void {
    if (!this.failStop.attempt(() => this.journal.requireIntact())) return;
    this.peers.check();
    this.joining?.check();
  }

  /** The current state. The most recent steps may not have been synced yet. */
  get state(): Value {
    return this.node.state;
  }

  /** Returns operational metrics. `startedAt` is a Unix timestamp in seconds. */
  metrics(): Readonly<Record<string, number>> {
    const { startedAt, dispatcher, journal, wire, peers, options } = this;
    const { size: journalBytes, slowSyncs } = journal;
    const ofHost = { startedAt, steps: dispatcher.steps, journalBytes, slowSyncs, connections: wire.connections };
    return { ...ofHost, ...peers.metrics(), ...options.measure?.(this.state as never) };
  }

  /** Writes the current state to a file without interrupting the node. Rejects with SYN030 if that fails. */
  async backup(path: string): Promise<void> {
    const { folder, self, isComplete = () => true } = this.options;
    if (typeof path !== "string" || dirname(resolve(path)) === resolve(folder))
      throw new SynodError("badParameter", "a backup needs the path of a file outside the node's own folder");
    if (this.failStop.hasFailed || this.identity?.isWaiting || !isComplete(this.state as never))
      throw new SynodError(
        "cannotWrite",
        `${self} has failed, or is still recovering or joining, so it cannot write a backup`,
      );
    await saveSnapshot(path, { ...this.recorder.snapshot(), isBackup: true });
  }

  private logLine(what: string, byDefault?: typeof process.emitWarning): void {
    (this.options.log ?? byDefault)?.(`${this.options.self} ${what}`);
  }

  private stopAfter(thrown: unknown): void {
    this.disconnect();
    this.journal.close();
    // A compaction may still be writing to the folder.
    void Promise.resolve(this.compactor.running).then(() => {
      this.release();
      const hint = "Restart the node once its disk is writable.";
      const reason = `cannot write to the folder ${this.options.folder}: ${summariseError(thrown)}`;
      this.settle(thrown instanceof SynodError ? thrown : new SynodError("cannotWrite", reason, { hint }));
    });
  }

  private disconnect(): void {
    this.outbox.stopTimer();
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
    if (atClose !== undefined && !this.failStop.hasFailed) this.dispatcher.fire(atClose);
    await this.outbox.syncAll();
    // Messages are flushed at the end of the current turn of the event loop.
    await new Promise(setImmediate);
    this.disconnect();
    await this.compactor.running;
    // The folder may belong to another process by now.
    if (this.failStop.hasFailed) return;
    // Write a final snapshot, so that a newer version of the application need not replay this version's steps.
    if (this.policy.isAutomatic && isLargeState(this.state)) await this.compactor.compact();
    else this.outbox.addSnapshot(textOf(this.recorder.snapshot()));
    await this.outbox.syncAll();
    await this.compactor.running;
    if (!this.failStop.attempt(() => this.journal.end())) return;
    this.release();
    this.logLine("has stopped");
    this.settle();
  }
}

export type { Host };
