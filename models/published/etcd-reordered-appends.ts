/**
 * The write-ahead log of etcd 2.3. A large entry takes two appends and one sync. Raft is reduced to a leader that never
 * fails, stores nothing itself, and commits an entry once a majority of the members have acknowledged it.
 *
 * The bug: recovery expects a crash to cut off the end of the log. A file system may instead persist the second append
 * without the first, and the member then fails to start. If that happens to a majority, the cluster is unavailable.
 * The fix, which is not from the source: recovery also discards a last record that has a hole. That record was never
 * synced, so it was never acknowledged.
 *
 * Source: https://github.com/etcd-io/etcd/issues/6378
 */
import { actorSystem, always, defineModel, defineNode, fifo, flag, integer, sometimes, violation } from "synod";

type Message =
  | { readonly type: "append"; readonly entry: number }
  /** Both report the number of entries that the member holds. */
  | { readonly type: "ack" | "restarted"; readonly length: number };

/** One append, or null where the file has a hole. */
type Block = "head" | "tail" | null;

const RECORD: readonly Block[] = ["head", "tail"];

interface Member {
  wal: Block[];
  /** `recovered` means that its last restart has discarded an incomplete record. */
  status: "running" | "recovered" | "failed";
}

interface Leader {
  proposed: number;
  /** For each member, the number of entries that it has acknowledged. */
  matched: number[];
}

interface Options {
  readonly bug: boolean;
  readonly reorders: boolean;
  readonly members: number;
  readonly entries: number;
}

const idOf = (address: string) => Number(address.split(" ")[1]);

/** Returns the number of complete records before the first hole. */
function entriesIn(wal: readonly Block[]): number {
  const intact = wal.includes(null) ? wal.indexOf(null) : wal.length;
  return Math.floor(intact / RECORD.length);
}

function member({ bug, reorders }: Options) {
  return defineNode<Member, Message>({
    name: "member",
    initial: () => ({ wal: [], status: "running" }),
    durable: ["wal"],
    unsynced: reorders ? "subset" : "prefix",
    restart(self, { send, sync }) {
      // The bug: a hole is taken for corruption, which is fatal.
      if (bug && self.wal.includes(null)) {
        self.status = "failed";
        return;
      }
      const length = entriesIn(self.wal);
      if (self.wal.length > length * RECORD.length) self.status = "recovered";
      self.wal = self.wal.slice(0, length * RECORD.length);
      // If only the process has crashed, the last record can be read although it is not on disk yet.
      sync();
      send("leader 0", { type: "restarted", length });
    },
    on: {
      append(self, { entry }, { from, send, sync }) {
        if (self.status === "failed" || entry !== entriesIn(self.wal)) return;
        self.wal.push(...RECORD);
        sync();
        send(from, { type: "ack", length: entry + 1 });
      },
    },
  });
}

function leader({ members, entries }: Options) {
  return defineNode<Leader, Message>({
    name: "leader",
    initial: () => ({ proposed: 0, matched: Array<number>(members).fill(0) }),
    actions: {
      propose: {
        enabled: ({ proposed }) => proposed < entries,
        run(self, { broadcast }) {
          broadcast("member", { type: "append", entry: self.proposed });
          self.proposed += 1;
        },
      },
    },
    on: {
      ack(self, { length }, { from }) {
        self.matched[idOf(from)] = length;
      },
      restarted(self, { length }, { from, send }) {
        self.matched[idOf(from)] = length;
        for (let entry = length; entry < self.proposed; entry++) send(from, { type: "append", entry });
      },
    },
  });
}

type State = {
  readonly nodes: {
    readonly member: readonly { readonly wal: readonly Block[]; readonly status: Member["status"] }[];
    readonly leader: readonly { readonly matched: readonly number[] }[];
  };
};

const matchedIn = ({ nodes }: State) => nodes.leader[0]?.matched ?? [];

const available = always<State>("a-majority-can-start", ({ nodes }) => {
  const failed = nodes.member.flatMap(({ status }, id) => (status === "failed" ? [`member ${id}`] : []));
  return failed.length < nodes.member.length / 2 ? undefined : violation(`${failed.join(" and ")} fail to start`);
});

const durable = always<State>("acknowledged-entries-survive", (state) => {
  const id = state.nodes.member.findIndex(({ wal }, id) => entriesIn(wal) < (matchedIn(state)[id] ?? 0));
  return id < 0 ? undefined : violation(`member ${id} has lost an entry that it acknowledged`);
});

const commits = sometimes<State>("an-entry-is-committed", (state) => {
  const matched = matchedIn(state);
  return matched.filter((length) => length > 0).length > matched.length / 2;
});

const recovers = sometimes<State>("an-incomplete-record-is-discarded", ({ nodes }) =>
  nodes.member.some(({ status }) => status === "recovered"),
);

export const etcdReorderedAppends = defineModel({
  name: "etcd-reordered-appends",
  about: "a write-ahead log whose recovery assumes that appends reach the disk in order",
  parameters: {
    bug: flag({ default: true, about: "whether the bug is present" }),
    reorders: flag({ default: true, about: "whether the file system may reorder unsynced appends" }),
    members: integer({ default: 3, min: 1, max: 9, about: "the number of members" }),
    entries: integer({ default: 2, min: 1, max: 99, about: "the number of entries" }),
    crashes: integer({ default: 2, min: 0, max: 99, about: "the number of crashes" }),
  },
  configurations: [
    { name: "natural", about: "three members, two entries, two crashes" },
    { name: "large", about: "five members", set: { members: 5, entries: 4, crashes: 5 } },
    { name: "fixed", about: "the natural bounds, with the fix", set: { bug: false } },
  ],
  build(options) {
    const system = actorSystem({
      nodes: {
        leader: [leader(options)],
        member: Array<ReturnType<typeof member>>(options.members).fill(member(options)),
      },
      network: fifo({ noop: "consume" }),
      faults: { restart: { times: options.crashes, disconnects: false } },
    });
    const properties = [available, durable, commits, ...(options.reorders ? [recovers] : [])];
    return { system, view: (state: ReturnType<typeof system.state>) => state, properties };
  },
});
