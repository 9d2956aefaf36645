/** Two Loro peers that type three letters, poll each other, and may crash. */
import { LoroDoc, VersionVector } from "loro-crdt";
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

type Message = { type: "update"; bytes: Uint8Array } | { type: "have"; version: Uint8Array };
type Context = ObjectContext<Message>;

const lettersOf = (index: number) => (index === 0 ? "ab" : "x");

function open({ index, send }: Context, saved?: Uint8Array): LoroDoc {
  const doc = new LoroDoc();
  if (saved) doc.import(saved);
  doc.setPeerId(index + 1);
  doc.subscribeLocalUpdates((bytes) => send(`peer ${1 - index}`, { type: "update", bytes }));
  return doc;
}

const peer = defineObjectNode({
  name: "peer",
  fake: ["random"],
  create: (context: Context) => ({ doc: open(context), edits: 0, waiting: new Set<string>() }),
  view: ({ doc, edits, waiting }) => ({ text: doc.getText("text").toString(), edits, waiting }),
  hidden: ["waiting"],
  actions: {
    type: {
      enabled: ({ edits }, index) => edits < lettersOf(index).length,
      run(self, { index }) {
        self.doc.getText("text").insert(0, lettersOf(index).charAt(self.edits++));
        self.doc.commit();
      },
    },
  },
  timers: {
    poll: {
      run: ({ doc }, { index, send }) => send(`peer ${1 - index}`, { type: "have", version: doc.version().encode() }),
    },
  },
  on: {
    update({ doc, waiting }, { bytes }) {
      // No export contains the updates that wait for their dependencies.
      if (doc.import(bytes).pending) waiting.add(bytes.join());
    },
    have({ doc }, { version }, { from, send }) {
      send(from, { type: "update", bytes: doc.export({ mode: "update", from: VersionVector.decode(version) }) });
    },
  },
  // Equal documents may have different snapshots.
  save: ({ doc, edits }) => ({ bytes: doc.export({ mode: "update" }), edits }),
  load: ({ bytes, edits }, context) => ({ doc: open(context, bytes), edits, waiting: new Set<string>() }),
  dispose: ({ doc }) => doc.free(),
});

type State = { nodes: { peer: readonly { text: string; edits: number }[] } };

const converges = recovers<State>("converges", ({ nodes }) => new Set(nodes.peer.map(({ text }) => text)).size === 1);

const ownEditsKept = always<State>("own-edits-kept", ({ nodes }) => {
  const at = nodes.peer.findIndex(({ text, edits }, index) =>
    [...lettersOf(index).slice(0, edits)].some((letter) => !text.includes(letter)),
  );
  return at < 0 ? undefined : violation(`peer ${at} has lost an edit`);
});

const acceptWarnings = {
  "deferred-work: loro-crdt/nodejs/snippets/loro-wasm-15a238af30223da1/inline0.js":
    "it only checks that the events have been delivered, which `commit` has done",
};

export default defineModel({
  name: "loro",
  about: "two Loro peers",
  build: () => ({
    system: actorSystem({
      nodes: { peer: [peer, peer] },
      network: bag({ noop: "consume" }),
      faults: { loss: 1, restart: 1, timeout: 1 },
    }),
    properties: [converges, ownEditsKept],
    acceptWarnings,
  }),
});
