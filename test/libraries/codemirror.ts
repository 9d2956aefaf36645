/** Two editors with `@codemirror/collab`, and the central authority that its documentation describes. */
import * as Collab from "@codemirror/collab";
import { ChangeSet, EditorState, Text } from "@codemirror/state";
import {
  actorSystem,
  always,
  defineModel,
  defineNode,
  defineObjectNode,
  fifo,
  flag,
  integer,
  type ObjectContext,
  violation,
} from "synod";

type Wire = { changes: unknown; clientID: string };
type Message =
  | { type: "push"; version: number; updates: Wire[] }
  | { type: "updates"; version: number; updates: Wire[] }
  | { type: "pull"; version: number };
type Letters = { typed: string; deleted: string };
type Context = ObjectContext<Message, Letters>;

interface Client {
  readonly editor: EditorState;
  readonly edits: number;
}

const SERVER = "server 0";
const START = "abc";
const LETTERS = "UVWXYZ";

const toWire = ({ changes, clientID }: Collab.Update): Wire => ({ changes: changes.toJSON(), clientID });
const fromWire = ({ changes, clientID }: Wire) => ({ changes: ChangeSet.fromJSON(changes), clientID });

const view = ({ editor, edits }: Client) => ({
  edits,
  doc: editor.doc.toString(),
  version: Collab.getSyncedVersion(editor),
  unconfirmed: Collab.sendableUpdates(editor).map(toWire),
});

function push(editor: EditorState, { send }: Context): void {
  const updates = Collab.sendableUpdates(editor).map(toWire);
  if (updates.length > 0) send(SERVER, { type: "push", version: Collab.getSyncedVersion(editor), updates });
}

function edit({ editor: before, edits }: Client, context: Context): Client {
  const { index, choose, record } = context;
  const places = [...Array(before.doc.length + 1).keys()];
  const letter = LETTERS.charAt(index * 3 + edits);
  const from = choose(places);
  const to = choose(places.slice(from));
  const insert = choose(to > from ? ["", letter] : [letter]);
  record({ typed: insert, deleted: before.sliceDoc(from, to) });
  const editor = before.update({ changes: { from, to, insert } }).state;
  push(editor, context);
  return { editor, edits: edits + 1 };
}

function client(limit: number) {
  return defineObjectNode({
    name: "client",
    fake: ["clock", "random"],
    immutable: true,
    create: ({ self }: Context): Client => ({
      editor: EditorState.create({ doc: START, extensions: Collab.collab({ clientID: self }) }),
      edits: 0,
    }),
    view,
    actions: { edit: { enabled: ({ edits }) => edits < limit, run: edit } },
    timers: {
      reconnect: {
        run({ editor }, context) {
          context.send(SERVER, { type: "pull", version: Collab.getSyncedVersion(editor) });
          push(editor, context);
        },
      },
    },
    on: {
      updates({ editor: before, edits }, { version, updates }, context) {
        const known = Collab.getSyncedVersion(before) - version;
        if (known < 0 || known >= updates.length) return;
        const editor = Collab.receiveUpdates(before, updates.slice(known).map(fromWire)).state;
        push(editor, context);
        return { editor, edits };
      },
    },
  });
}

function server(rebases: boolean) {
  return defineNode<{ log: Wire[]; docs: string[] }, Message>({
    name: "server",
    initial: () => ({ log: [], docs: [START] }),
    on: {
      push(self, { version, updates }, { broadcast }) {
        const next = self.log.length;
        if (version !== next && !rebases) return;
        const received = updates.map(fromWire);
        const missed = self.log.slice(version).map(fromWire);
        for (const update of version === next ? received : Collab.rebaseUpdates(received, missed)) {
          self.log.push(toWire(update));
          self.docs.push(update.changes.apply(Text.of(self.docs.slice(-1))).toString());
        }
        if (self.log.length === next) return;
        broadcast("client", { type: "updates", version: next, updates: self.log.slice(next) });
      },
      pull(self, { version }, { from, send }) {
        send(from, { type: "updates", version, updates: self.log.slice(version) });
      },
    },
  });
}

const asSet = (text: string) => [...new Set(text)].sort().join("");

const letters = {
  initial: { typed: START, deleted: "" },
  observe: (all: Letters, { typed, deleted }: Letters) => ({
    typed: asSet(all.typed + typed),
    deleted: asSet(all.deleted + deleted),
  }),
};

interface State {
  nodes: { client: readonly ReturnType<typeof view>[]; server: readonly { docs: readonly string[] }[] };
  observed: { letters: Letters };
}

const docsIn = ({ nodes }: State) => nodes.server[0]?.docs ?? [];

const sameDoc = always<State>("same-doc", (state) => {
  const docs = docsIn(state);
  const wrong = state.nodes.client.find((each) => each.unconfirmed.length === 0 && each.doc !== docs[each.version]);
  if (wrong === undefined) return undefined;
  return violation(`a client has "${wrong.doc}" in version ${wrong.version}, and the server "${docs[wrong.version]}"`);
});

const nothingLost = always<State>("nothing-lost", (state) => {
  if (state.nodes.client.some(({ unconfirmed }) => unconfirmed.length > 0)) return undefined;
  const { typed, deleted } = state.observed.letters;
  const doc = docsIn(state).at(-1) ?? "";
  const lost = [...typed].find((letter) => !deleted.includes(letter) && !doc.includes(letter));
  return lost === undefined ? undefined : violation(`nobody deleted ${lost}, but the server has "${doc}"`);
});

export default defineModel({
  name: "codemirror",
  about: "@codemirror/collab",
  parameters: {
    edits: integer({ default: 1, min: 1, max: 3, about: "edits per client" }),
    faults: integer({ default: 1, max: 9, about: "the budget of each fault" }),
    rebases: flag({ default: false, about: "the server calls rebaseUpdates (6.1.0 and later)" }),
  },
  build: ({ edits, faults, rebases }) => ({
    system: actorSystem({
      nodes: { client: [client(edits), client(edits)], server: [server(rebases)] },
      network: fifo(),
      faults: { loss: faults, duplication: faults, timeout: faults },
      observers: { letters },
    }),
    properties: [sameDoc, nothingLost],
    idle: faults > 0 ? [] : ["client: reconnect", "server: pull"],
  }),
});
