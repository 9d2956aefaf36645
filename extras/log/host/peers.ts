/** What a host knows about the other nodes: whether they respond, and whether they run on their latest disk. */
import { performance } from "node:perf_hooks";
import type { Address } from "../../internal.ts";
import { RENEWED } from "./hosted-node.ts";
import type { JournalLine } from "./journal.ts";
import type { Wire } from "./wire.ts";

type Log = (what: string, byDefault?: typeof process.emitWarning) => void;

export class Peers {
  /** The nodes that have replaced their disk. */
  readonly renewed = new Set<Address>();
  /** Those among them that are running on the old disk again, whose votes are incomplete. */
  private readonly ignored = new Set<Address>();
  private readonly unreachable = new Set<Address>();
  private readonly all: readonly Address[];
  private readonly wire: Wire;
  private readonly log: Log;
  private watchedSince: number | undefined;

  constructor(all: readonly Address[], lines: readonly JournalLine[], wire: Wire, log: Log) {
    this.all = all;
    this.wire = wire;
    this.log = log;
    for (const { event, sentIn = 0, renewed = [] } of lines) {
      if (event?.kind === "deliver" && sentIn >= RENEWED) this.renewed.add(event.from);
      for (const node of renewed) this.renewed.add(node);
    }
  }

  /** Returns whether to deliver a message that a node sent in the given step. */
  admit(from: Address, sentIn: number): boolean {
    if (sentIn >= RENEWED) this.renewed.add(from);
    else if (this.renewed.has(from)) {
      const advice = "start it with its latest folder, or with an empty one without isFirstStart";
      if (!this.ignored.has(from)) this.log(`ignores ${from}: ${advice}`, process.emitWarning);
      this.ignored.add(from);
      return false;
    }
    this.ignored.delete(from);
    return true;
  }

  /** Probes every node, and logs those that have stopped or resumed responding. */
  check(): void {
    this.watchedSince ??= performance.now();
    for (const node of this.all) {
      this.wire.probe(node);
      if (this.wire.reaches(node, this.watchedSince)) {
        if (this.unreachable.delete(node)) this.log(`reaches ${node} again`);
      } else if (!this.unreachable.has(node)) {
        this.unreachable.add(node);
        this.log(`cannot reach ${node}`);
      }
    }
  }

  /** Returns a metric such as `reachesServer1` for every node. */
  metrics(): Readonly<Record<string, number>> {
    const nameOf = (node: Address) => `reaches ${node}`.replace(/\W+(.)/g, (_, first: string) => first.toUpperCase());
    return Object.fromEntries(this.all.map((node) => [nameOf(node), Number(this.wire.reaches(node))]));
  }
}
