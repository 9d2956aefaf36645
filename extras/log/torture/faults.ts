/** Generates the fault schedule for a torture test from a seed. */
import { Random } from "../../internal.ts";

/** The faults after which a server restarts with an empty folder. */
const LOSSES = ["lost folder", "truncated journal", "zeroed tail"] as const;
const PARTITIONS = ["partition", "one-way partition", "cut link"] as const;

export interface Fault {
  readonly kind: "kill" | "power failure" | "pause" | (typeof LOSSES)[number] | (typeof PARTITIONS)[number];
  /**
   * The affected servers. A partition isolates them from the rest; in a one-way partition they can still receive. A cut
   * link separates two servers only from each other.
   */
  readonly servers: readonly number[];
  /** The delay in milliseconds after the previous fault ends. */
  readonly after: number;
  /** The duration in milliseconds. */
  readonly lasts: number;
}

export const isLoss = ({ kind }: Pick<Fault, "kind">): boolean => LOSSES.some((each) => each === kind);

/** Returns two infinite sequences that run concurrently, one of process faults and one of network faults. */
export function faultsFrom(seed: number, servers: number, mayLoseDisks: boolean): readonly Iterable<Fault>[] {
  const kinds = CRASHES.filter((kind) => mayLoseDisks || !isLoss({ kind }));
  return [crashes(new Random(seed), servers, kinds), partitions(new Random(seed + 1), servers)];
}

/** The order is fixed so that even a short test includes every kind of fault. */
const CRASHES: readonly Fault["kind"][] = [
  "power failure",
  "kill",
  "lost folder",
  "pause",
  "kill",
  "truncated journal",
  "power failure",
  "kill",
  "pause",
  "zeroed tail",
  "kill",
];

function* crashes(random: Random, servers: number, kinds: readonly Fault["kind"][]): Generator<Fault> {
  for (let turn = random.below(kinds.length); ; turn++) {
    const kind = kinds[turn % kinds.length] as Fault["kind"];
    const all = Array.from({ length: servers }, (_, server) => server);
    // Power failures usually hit all servers, so that no other server still has the unsynced data.
    const isOfAll = kind === "power failure" ? !random.oneIn(3) : kind === "kill" && random.oneIn(6);
    const some = [random.below(servers)];
    yield { kind, servers: isOfAll ? all : some, after: 200 + random.below(1000), lasts: random.magnitude(10) };
  }
}

function* partitions(random: Random, servers: number): Generator<Fault> {
  // A single server cannot be partitioned.
  while (servers > 1) {
    const one = random.below(servers);
    const size = 1 + random.below(servers - 1);
    const kind = PARTITIONS[random.below(PARTITIONS.length)] as Fault["kind"];
    const offsets = kind === "cut link" ? [0, size] : Array.from({ length: size }, (_, at) => at);
    yield {
      kind,
      servers: offsets.map((offset) => (one + offset) % servers),
      after: 300 + random.below(1500),
      // Long enough to trigger an election, which starts after about a second of silence.
      lasts: random.below(2000),
    };
  }
}
