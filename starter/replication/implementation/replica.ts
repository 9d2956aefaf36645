/** The replica of the starter as a conventional class. It does not import Synod. */
import type { Entry, Message, Vote } from "../messages.js";

interface Machine {
  next: number;
  count: number;
  replies: Map<string, number>;
}

export interface Disk {
  promised: number;
  votes: Map<number, Vote>;
  decided: Map<number, Entry>;
  snapshot: Machine;
}

export interface Io {
  send(to: string, message: Message): void;
  save(disk: Disk): void;
}

const copyOf = (machine: Machine): Machine => ({ ...machine, replies: new Map(machine.replies) });

export class Replica {
  readonly disk: Disk;
  readonly machine: Machine;
  private readonly answersClients: boolean;
  private readonly io: Io;

  constructor(answersClients: boolean, io: Io, saved?: Disk) {
    const snapshot = { next: 0, count: 0, replies: new Map() };
    this.answersClients = answersClients;
    this.io = io;
    this.disk = saved ?? { promised: 0, votes: new Map(), decided: new Map(), snapshot };
    this.machine = copyOf(this.disk.snapshot);
    this.execute();
  }

  onMessage(from: string, message: Message): void {
    if (message.type === "prepare") this.onPrepare(from, message.epoch);
    if (message.type === "propose") this.onPropose(from, message.slot, message.vote);
    if (message.type === "decide") this.onDecide(message.slot, message.entry);
  }

  takeSnapshot(): void {
    const { disk } = this;
    disk.snapshot = copyOf(this.machine);
    for (const log of [disk.votes, disk.decided])
      for (const slot of log.keys()) if (slot < disk.snapshot.next) log.delete(slot);
    this.io.save(disk);
  }

  private onPrepare(from: string, epoch: number): void {
    const { disk } = this;
    if (epoch <= disk.promised) return;
    disk.promised = epoch;
    // To see a bug that only a crash shows, delete the next line.
    this.io.save(disk);
    this.io.send(from, { type: "promise", first: disk.snapshot.next, votes: disk.votes });
  }

  private onPropose(from: string, slot: number, vote: Vote): void {
    const { disk } = this;
    // To see a bug that only a stale message shows, delete the next line.
    if (vote.epoch < disk.promised) return;
    disk.promised = vote.epoch;
    if (slot >= disk.snapshot.next) disk.votes.set(slot, vote);
    this.io.save(disk);
    this.io.send(from, { type: "vote", slot });
  }

  private onDecide(slot: number, entry: Entry): void {
    if (slot < this.machine.next) return;
    this.disk.decided.set(slot, entry);
    this.io.save(this.disk);
    this.execute();
  }

  private execute(): void {
    const { disk, machine } = this;
    for (; disk.decided.has(machine.next); machine.next++) {
      const id = disk.decided.get(machine.next);
      if (typeof id !== "string") continue;
      const reply = machine.replies.get(id) ?? ++machine.count;
      machine.replies.set(id, reply);
      if (this.answersClients) this.io.send(id.slice(0, id.indexOf("/")), { type: "reply", id, reply });
    }
  }
}
