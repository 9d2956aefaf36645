/**
 * The baseline: a plain scheduler in which fast-check picks the steps of three RaftNodes, without Synod.
 *
 *     BUG=truncate node --import tsx plain-scheduler.ts SEED
 */
import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { type Disk, ELECTION_TICKS, RaftNode } from "./raft-node.ts";
import { type Command, type Data, type Entry, kv, type Message } from "./types.ts";

/** The time limit of the benchmark stops a search that finds nothing. */
const RUNS = Number.POSITIVE_INFINITY;
const DEPTH = 80;
/** One step in this many is a fault, a timeout or a compaction, if a message could be delivered instead. */
const RARITY = 5;

const SERVERS = ["server 0", "server 1", "server 2"];
const SCRIPTS: Command[][] = [
  [
    { op: "put", key: "x", value: 1 },
    { op: "get", key: "x" },
  ],
  [
    { op: "cas", key: "x", from: 1, to: 2 },
    { op: "put", key: "x", value: 4 },
  ],
];

interface Envelope {
  readonly from: string;
  readonly to: string;
  readonly message: Message;
}

interface Client {
  readonly id: string;
  readonly script: readonly Command[];
  seq: number;
  target: number;
}

type Step = () => void;

/** Any other exception is a crash, and does not count as a found bug. */
class Violation extends Error {}

class Cluster {
  private readonly network: Envelope[] = [];
  private readonly disks = new Map<string, Disk>();
  private readonly nodes = SERVERS.map((id) => this.boot(id));
  private readonly clients: Client[] = SCRIPTS.map((script, at) => ({ id: `client ${at}`, script, seq: 1, target: 0 }));
  private readonly decided: Entry[] = [];
  private timeoutsLeft = 5;
  private restartsLeft = 1;

  constructor() {
    for (const client of this.clients) this.submit(client);
  }

  /** An early request stays in flight until its server leads, as in Synod's bag. */
  deliveries(): Step[] {
    return this.network
      .filter(({ to, message }) => message.type !== "request" || this.nodeAt(to).getState().state === "Leader")
      .map((envelope) => () => this.deliver(envelope));
  }

  rareSteps(): Step[] {
    const steps: Step[] = [];
    this.nodes.forEach((node, at) => {
      if (node.getState().commitIndex > node.getState().snapshotIndex) steps.push(() => node.compact());
      if (this.restartsLeft > 0) steps.push(() => this.restart(at));
      if (this.timeoutsLeft > 0) steps.push(() => this.timeOut(node));
    });
    if (this.timeoutsLeft > 0) for (const client of this.clients) steps.push(() => this.retry(client));
    return steps;
  }

  /** Throws if an invariant is violated. */
  check(): void {
    const states = this.nodes.map((node) => node.getState());
    const terms = states.filter(({ state }) => state === "Leader").map(({ currentTerm }) => currentTerm);
    if (new Set(terms).size < terms.length) throw new Violation("two leaders");
    for (const { log, snapshotIndex, commitIndex, data } of states) {
      for (let index = snapshotIndex; index < commitIndex; index++) {
        const entry = log[index - snapshotIndex]!;
        this.decided[index] ??= entry;
        if (!isDeepStrictEqual(this.decided[index], entry)) throw new Violation("agreement");
      }
      if (!isDeepStrictEqual(dataAfter(this.decided.slice(0, commitIndex)), data)) throw new Violation("exactly-once");
    }
  }

  private boot(id: string): RaftNode {
    const peers = SERVERS.filter((peer) => peer !== id);
    return new RaftNode(id, peers, {
      send: (to, message) => this.network.push({ from: id, to, message }),
      load: () => structuredClone(this.disks.get(id)),
      save: (disk) => this.disks.set(id, disk),
    });
  }

  private nodeAt(id: string): RaftNode {
    return this.nodes[SERVERS.indexOf(id)]!;
  }

  private submit({ id, script, seq, target }: Client): void {
    const command = script[seq - 1];
    if (command === undefined) return;
    this.network.push({ from: id, to: SERVERS[target]!, message: { type: "request", seq, command } });
  }

  private deliver(envelope: Envelope): void {
    const { from, to, message } = envelope;
    this.network.splice(this.network.indexOf(envelope), 1);
    const client = this.clients.find(({ id }) => id === to);
    if (client === undefined) return this.nodeAt(to).onMessage(from, message);
    if (message.type !== "reply" || message.seq !== client.seq) return;
    client.seq++;
    this.submit(client);
  }

  private restart(at: number): void {
    this.restartsLeft--;
    this.nodes[at] = this.boot(SERVERS[at]!);
  }

  /** Ticks until the node sends something. */
  private timeOut(node: RaftNode): void {
    this.timeoutsLeft--;
    const inFlight = this.network.length;
    for (let ticks = 0; ticks < ELECTION_TICKS && this.network.length === inFlight; ticks++) node.tick();
  }

  private retry(client: Client): void {
    this.timeoutsLeft--;
    client.target = (client.target + 1) % SERVERS.length;
    this.submit(client);
  }
}

/** Returns the data after executing each request in the entries once. */
function dataAfter(entries: readonly Entry[]): Data {
  const executed = new Set<string>();
  let data: Data = {};
  for (const { request } of entries) {
    if (request === null) continue;
    const id = request.client + request.seq;
    if (!executed.has(id)) data = kv.apply(data, request.command).state;
    executed.add(id);
  }
  return data;
}

let runsMade = 0;
let stepsTaken = 0;

function run(picks: number[]): void {
  const cluster = new Cluster();
  runsMade++;
  for (const pick of picks) {
    const deliveries = cluster.deliveries();
    const rare = cluster.rareSteps();
    const steps = deliveries.length > 0 && (pick % RARITY > 0 || rare.length === 0) ? deliveries : rare;
    if (steps.length === 0) return;
    steps[Math.floor(pick / RARITY) % steps.length]!();
    stepsTaken++;
    cluster.check();
  }
}

const schedules = fc.noBias(fc.array(fc.nat(9999), { minLength: DEPTH, maxLength: DEPTH }));
const seed = Number(process.argv[2] ?? 1);
try {
  await fc.assert(fc.property(schedules, run), { seed, numRuns: RUNS, endOnFailure: true });
} catch (thrown) {
  const { cause } = thrown as Error;
  if (!(cause instanceof Violation)) throw thrown;
  console.log(`${cause.message}: violated after ${runsMade} runs and ${stepsTaken} steps`);
}
