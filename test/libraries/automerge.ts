/** Two Automerge peers with its sync protocol. One adds an item, and either may crash. */
import * as A from "@automerge/automerge";
import {
  actorSystem,
  always,
  bag,
  defineModel,
  defineObjectNode,
  type ObjectContext,
  recovers,
  violation,
} from "synod";

type Data = { items: string[] };
type Message = { type: "sync"; bytes: Uint8Array };
type Peer = { doc: A.Doc<Data>; sync: A.SyncState; edited: boolean };
type Context = ObjectContext<Message>;

const ITEM = "milk";

const empty = A.save(
  A.change(A.init<Data>({ actor: "ff" }), { time: 0 }, (data) => {
    data.items = [];
  }),
);

const open = (bytes: Uint8Array, index: number) => A.load<Data>(bytes, { actor: `0${index + 1}` });

function flush(peer: Peer, { index, send }: Context): void {
  const [sync, bytes] = A.generateSyncMessage(peer.doc, peer.sync);
  peer.sync = sync;
  if (bytes) send(`peer ${1 - index}`, { type: "sync", bytes });
}

const peer = defineObjectNode({
  name: "peer",
  fake: ["random"],
  create: ({ index }: Context): Peer => ({ doc: open(empty, index), sync: A.initSyncState(), edited: false }),
  // `encodeSyncState` omits the state of the session.
  view: ({ doc, sync, edited }) => ({ items: doc.items, edited, sync }),
  hidden: ["sync"],
  actions: {
    add: {
      enabled: ({ edited }, index) => !edited && index === 0,
      run(self, context) {
        self.doc = A.change(self.doc, { time: 0 }, (data) => data.items.push(ITEM));
        self.edited = true;
        flush(self, context);
      },
    },
  },
  timers: {
    reconnect: {
      run(self, context) {
        self.sync = A.decodeSyncState(A.encodeSyncState(self.sync));
        flush(self, context);
      },
    },
  },
  on: {
    sync(self, { bytes }, context) {
      [self.doc, self.sync] = A.receiveSyncMessage(self.doc, self.sync, bytes);
      flush(self, context);
    },
  },
  save: ({ doc, sync, edited }) => ({ doc: A.save(doc), sync: A.encodeSyncState(sync), edited }),
  load: ({ doc, sync, edited }, { index }) => ({ doc: open(doc, index), sync: A.decodeSyncState(sync), edited }),
  dispose: ({ doc }) => A.free(doc),
});

type State = { nodes: { peer: readonly { items: readonly string[]; edited: boolean }[] } };

const converges = recovers<State>("converges", ({ nodes }) => new Set(nodes.peer.map((p) => `${p.items}`)).size === 1);

const ownEditKept = always<State>("own-edit-kept", ({ nodes }) =>
  nodes.peer.some(({ edited, items }) => edited && !items.includes(ITEM)) ? violation("an edit is lost") : undefined,
);

export default defineModel({
  name: "automerge",
  about: "two Automerge peers with the sync protocol",
  build: () => ({
    system: actorSystem({
      nodes: { peer: [peer, peer] },
      network: bag({ noop: "consume" }),
      faults: { loss: 1, restart: 1, timeout: 1 },
    }),
    properties: [converges, ownEditKept],
  }),
});
