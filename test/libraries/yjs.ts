/** Two Yjs clients, and a server that merges their updates without loading the document. */
import {
  actorSystem,
  always,
  bag,
  choice,
  defineModel,
  defineNode,
  defineObjectNode,
  integer,
  type ObjectContext,
  recovers,
  violation,
} from "synod";
import * as Y from "yjs";

type Message =
  | { type: "update"; update: Uint8Array }
  | { type: "hello"; vector: Uint8Array }
  | { type: "welcome"; vector: Uint8Array; update: Uint8Array };

const SERVER = "server 0";
const LETTERS = "abcdefghijklmnopqr";

/** Only the first is complete. The others show how Synod answers a mistake. */
const ENCODINGS = {
  // In 13.5.10, the encoding lacks the updates that wait for an earlier one.
  document: (doc: Y.Doc) => [Y.encodeStateAsUpdate(doc), doc.store.pendingStructs?.update ?? null, doc.store.pendingDs],
  "state-vector": (doc: Y.Doc) => Y.encodeStateVector(doc),
  nothing: () => null,
};

function client(limit: number, shows: keyof typeof ENCODINGS) {
  return defineObjectNode({
    name: "client",
    fake: ["random"],
    create({ index, send }: ObjectContext<Message>) {
      const doc = new Y.Doc();
      doc.clientID = index + 1;
      doc.on("update", (update, origin) => {
        if (origin !== SERVER) send(SERVER, { type: "update", update });
      });
      return { doc, edits: 0 };
    },
    view: ({ doc, edits }) => ({ edits, text: doc.getText().toString(), encoded: ENCODINGS[shows](doc) }),
    hidden: ["encoded"],
    actions: {
      edit: {
        enabled: ({ edits }) => edits < limit,
        run(self, { index, choose }) {
          const text = self.doc.getText();
          const letter = LETTERS.charAt(index * 9 + self.edits++);
          const how = choose(text.length > 0 ? ["append", "prepend", "delete"] : ["append"]);
          if (how === "delete") text.delete(0, 1);
          else text.insert(how === "append" ? text.length : 0, letter);
        },
      },
    },
    timers: {
      reconnect: { run: ({ doc }, { send }) => send(SERVER, { type: "hello", vector: Y.encodeStateVector(doc) }) },
    },
    on: {
      update: ({ doc }, { update }) => Y.applyUpdate(doc, update, SERVER),
      welcome({ doc }, { update, vector }, { send }) {
        Y.applyUpdate(doc, update, SERVER);
        send(SERVER, { type: "update", update: Y.encodeStateAsUpdate(doc, vector) });
      },
    },
  });
}

const EMPTY_DOCUMENT = Y.encodeStateAsUpdate(new Y.Doc());

const server = defineNode<{ merged: Uint8Array }, Message>({
  name: "server",
  initial: () => ({ merged: EMPTY_DOCUMENT }),
  on: {
    update(self, message, { from, peers, multicast }) {
      const others = peers("client").filter((peer) => peer !== from);
      multicast(others, message);
      self.merged = Y.mergeUpdates([self.merged, message.update]);
    },
    hello({ merged }, { vector }, { from, send }) {
      const update = Y.diffUpdate(merged, vector);
      send(from, { type: "welcome", update, vector: Y.encodeStateVectorFromUpdate(merged) });
    },
  },
});

type State = { nodes: { client: readonly { text: string }[] } };

const PROPERTIES = {
  converges: recovers<State>("converges", ({ nodes }) => new Set(nodes.client.map(({ text }) => text)).size === 1),
  "no-repeated-letter": always<State>("no-repeated-letter", ({ nodes }) => {
    const wrong = nodes.client.find(({ text }) => new Set(text).size < text.length);
    return wrong && violation(`a client has "${wrong.text}"`);
  }),
};

export default defineModel({
  name: "yjs",
  about: "Yjs with a server that merges updates",
  parameters: {
    edits: integer({ default: 2, max: 9, about: "edits of client 0" }),
    rival: integer({ default: 1, max: 9, about: "edits of client 1" }),
    faults: integer({ default: 1, max: 9, about: "duplications and timeouts, besides one loss" }),
    shows: choice({ default: "document", of: ["document", "state-vector", "nothing"], about: "the rest of the view" }),
    checks: choice({ default: "converges", of: ["converges", "no-repeated-letter"], about: "the property" }),
  },
  build: ({ edits, rival, faults, shows, checks }) => ({
    system: actorSystem({
      nodes: { client: [client(edits, shows), client(rival, shows)], server: [server] },
      network: bag({ noop: "consume" }),
      faults: { loss: 1, duplication: faults, timeout: faults },
    }),
    properties: [PROPERTIES[checks]],
    idle: faults > 0 ? [] : ["client: reconnect", "client: welcome", "server: hello"],
  }),
});
