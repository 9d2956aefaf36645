/** The server of server.ts as a conventional class, with the same seeded bugs. It does not import Synod. */
import { type Command, type Data, type Entry, kv, type Machine, type Message, type Reply } from "./types.ts";

export interface Disk {
  currentTerm: number;
  votedFor: string | null;
  log: Entry[];
  snapshot: Machine;
}

interface Io {
  send(to: string, message: Message): void;
  load(): Disk | undefined;
  save(disk: Disk): void;
}

export const ELECTION_TICKS = 10;
const BUG = process.env.BUG;

export class RaftNode {
  private readonly id: string;
  private readonly peers: string[];
  private readonly io: Io;
  private currentTerm = 0;
  private votedFor: string | null = null;
  private log: Entry[] = [];
  private snapshot: Machine = { index: 0, term: 0, data: {}, sessions: {} };
  private state: "Follower" | "Candidate" | "Leader" = "Follower";
  private granted = new Set<string>();
  private progress = new Map<string, { next: number; match: number }>();
  private commitIndex = 0;
  private data: Data = {};
  private sessions = new Map<string, { seq: number; reply: Reply }>();
  private elapsed = 0;

  constructor(id: string, peers: string[], io: Io) {
    this.id = id;
    this.peers = peers;
    this.io = io;
    Object.assign(this, io.load());
    this.loadSnapshot();
  }

  getState() {
    const { currentTerm, votedFor, state, log, commitIndex, data } = this;
    return { currentTerm, votedFor, state, log, commitIndex, data, snapshotIndex: this.snapshot.index };
  }

  tick(): void {
    if (this.state === "Leader") return this.peers.forEach((peer) => this.sendAppend(peer));
    if (++this.elapsed < ELECTION_TICKS) return;
    this.stepDown(this.currentTerm + 1);
    this.state = "Candidate";
    this.votedFor = this.id;
    this.granted.add(this.id);
    this.persist();
    const ask = {
      type: "requestVote",
      term: this.currentTerm,
      lastIndex: this.last,
      lastTerm: this.termOf(this.last)!,
    } as const;
    for (const peer of this.peers) this.io.send(peer, ask);
  }

  compact(): void {
    const snapshot = {
      index: this.commitIndex,
      term: this.termOf(this.commitIndex)!,
      data: this.data,
      sessions: BUG === "sessions" ? {} : Object.fromEntries(this.sessions),
    };
    this.log = this.log.slice(snapshot.index - this.snapshot.index);
    this.snapshot = snapshot;
    this.persist();
  }

  onMessage(from: string, m: Message): void {
    switch (m.type) {
      case "request":
        if (this.state === "Leader")
          this.propose({ client: from as `${string} ${number}`, seq: m.seq, command: m.command });
        return;
      case "requestVote": {
        if (m.term > this.currentTerm) this.stepDown(m.term);
        const mine = this.termOf(this.last)!;
        const upToDate = m.lastTerm !== mine ? m.lastTerm > mine : m.lastIndex >= this.last;
        if (m.term < this.currentTerm || !upToDate || (this.votedFor !== null && this.votedFor !== from)) return;
        this.votedFor = from;
        if (BUG !== "unsaved-vote") this.persist();
        return this.io.send(from, { type: "vote", term: this.currentTerm });
      }
      case "vote":
        if (this.state !== "Candidate" || m.term !== this.currentTerm) return;
        if (!this.isQuorum(this.granted.add(from).size)) return;
        this.state = "Leader";
        this.progress = new Map(this.peers.map((peer) => [peer, { next: this.last + 1, match: 0 }]));
        return this.propose(null);
      case "append": {
        if (m.term < this.currentTerm) return;
        this.stepDown(m.term);
        if (m.prevIndex >= this.snapshot.index && this.termOf(m.prevIndex) !== m.prevTerm)
          return this.ack(from, false, this.commitIndex);
        let index = m.prevIndex;
        for (const entry of m.entries) {
          index++;
          if (this.isKept(index, entry)) continue;
          this.log.splice(index - this.snapshot.index - 1, Infinity, entry);
        }
        this.persist();
        this.commitTo(Math.min(m.commit, index));
        return this.ack(from, true, index);
      }
      case "install":
        if (m.term < this.currentTerm) return;
        this.stepDown(m.term);
        if (m.snapshot.index > this.commitIndex) {
          const keeps = this.termOf(m.snapshot.index) === m.snapshot.term;
          this.log = keeps ? this.log.slice(m.snapshot.index - this.snapshot.index) : [];
          this.snapshot = m.snapshot;
          this.loadSnapshot();
          this.persist();
        }
        return this.ack(from, true, m.snapshot.index);
      case "appended": {
        if (this.state !== "Leader" || m.term !== this.currentTerm) return;
        const progress = this.progress.get(from)!;
        if (!m.ok) {
          if (m.index + 1 >= progress.next) return;
          progress.next = m.index + 1;
          return this.sendAppend(from);
        }
        if (m.index <= progress.match) return;
        Object.assign(progress, { match: m.index, next: m.index + 1 });
        const copies = 1 + [...this.progress.values()].filter(({ match }) => match >= m.index).length;
        if (this.isQuorum(copies) && this.termOf(m.index) === this.currentTerm) this.commitTo(m.index);
      }
    }
  }

  private get last() {
    return this.snapshot.index + this.log.length;
  }

  private termOf(index: number) {
    return index === this.snapshot.index ? this.snapshot.term : this.log[index - this.snapshot.index - 1]?.term;
  }

  private isQuorum(count: number) {
    return count > (this.peers.length + 1) / 2;
  }

  private ack(to: string, ok: boolean, index: number) {
    this.io.send(to, { type: "appended", term: this.currentTerm, ok, index });
  }

  private persist() {
    this.io.save(
      structuredClone({
        currentTerm: this.currentTerm,
        votedFor: this.votedFor,
        log: this.log,
        snapshot: this.snapshot,
      }),
    );
  }

  private isKept(index: number, entry: Entry): boolean {
    if (BUG === "truncate") return index <= this.commitIndex;
    return index <= this.snapshot.index || this.termOf(index) === entry.term;
  }

  private loadSnapshot(): void {
    this.commitIndex = this.snapshot.index;
    this.data = this.snapshot.data;
    this.sessions = new Map(Object.entries(this.snapshot.sessions));
  }

  private stepDown(term: number): void {
    this.state = "Follower";
    this.elapsed = 0;
    this.granted.clear();
    if (term === this.currentTerm) return;
    this.currentTerm = term;
    this.votedFor = null;
    this.persist();
  }

  private propose(request: Entry["request"]): void {
    this.log.push({ term: this.currentTerm, request });
    this.persist();
    for (const peer of this.peers) this.sendAppend(peer);
  }

  private sendAppend(to: string): void {
    const prevIndex = this.progress.get(to)!.next - 1;
    const term = this.currentTerm;
    if (prevIndex < this.snapshot.index) return this.io.send(to, { type: "install", term, snapshot: this.snapshot });
    const entries = this.log.slice(prevIndex - this.snapshot.index);
    this.io.send(to, {
      type: "append",
      term,
      prevIndex,
      prevTerm: this.termOf(prevIndex)!,
      entries,
      commit: this.commitIndex,
    });
  }

  private commitTo(index: number): void {
    while (this.commitIndex < index) {
      this.commitIndex++;
      const { request } = this.log[this.commitIndex - this.snapshot.index - 1]!;
      if (request === null) continue;
      if (request.seq > (this.sessions.get(request.client)?.seq ?? 0))
        this.execute(request.client, request.seq, request.command);
      if (this.state === "Leader")
        this.io.send(request.client, { type: "reply", ...this.sessions.get(request.client)! });
    }
  }

  private execute(client: string, seq: number, command: Command): void {
    const { state, reply } = kv.apply(this.data, command);
    this.data = state;
    this.sessions.set(client, { seq, reply });
  }
}
