/** Two editors with `prosemirror-collab` that delete text and make it bold, and their central authority. */
import { collab, getVersion, receiveTransaction, sendableSteps } from "prosemirror-collab";
import { type Node, Schema } from "prosemirror-model";
import { EditorState } from "prosemirror-state";
import { Step } from "prosemirror-transform";
import {
  actorSystem,
  always,
  defineModel,
  defineNode,
  defineObjectNode,
  fifo,
  integer,
  type ObjectContext,
  violation,
} from "synod";

type Entry = { step: string; by: string };
type Message =
  { type: "push"; version: number; entries: Entry[] } | { type: "steps"; version: number; entries: Entry[] };
type Context = ObjectContext<Message>;

interface Client {
  readonly editor: EditorState;
  readonly edits: number;
}

const schema = new Schema({ nodes: { doc: { content: "p" }, p: { content: "text*" }, text: {} }, marks: { bold: {} } });
const START = schema.node("doc", null, schema.node("p", null, schema.text("abc")));

const stepOf = ({ step }: Entry) => Step.fromJSON(schema, JSON.parse(step));

function transactionOf({ tr }: EditorState, edit: string) {
  const [kind, ...range] = edit.split(" ");
  const [from = 0, to = 0] = range.map(Number);
  return kind === "bold" ? tr.addMark(from, to, schema.mark("bold")) : tr.delete(from, to);
}

/** Returns every edit that changes the document, as in "bold 1 3". */
function editsOf(editor: EditorState): string[] {
  const places = Array.from({ length: editor.doc.textContent.length + 1 }, (_, at) => at + 1);
  const ranges = places.flatMap((from) => places.slice(from).map((to) => `${from} ${to}`));
  const edits = ["delete", "bold"].flatMap((kind) => ranges.map((range) => `${kind} ${range}`));
  return edits.filter((edit) => transactionOf(editor, edit).docChanged);
}

function push(editor: EditorState, { self, send }: Context): EditorState {
  const sendable = sendableSteps(editor);
  if (sendable === null) return editor;
  const entries = sendable.steps.map((step) => ({ step: JSON.stringify(step), by: self }));
  send("server 0", { type: "push", version: sendable.version, entries });
  return editor;
}

/** The plugin also keeps the inverse of each unconfirmed step, which `sendableSteps` does not show. */
function unconfirmedIn(editor: EditorState): string[] {
  const unconfirmed: { step: Step; inverted: Step }[] = editor.plugins[0]?.getState(editor).unconfirmed;
  return unconfirmed.map(({ step, inverted }) => JSON.stringify([step, inverted]));
}

const view = ({ editor, edits }: Client) => ({
  edits,
  doc: editor.doc.toString(),
  version: getVersion(editor),
  unconfirmed: unconfirmedIn(editor),
});

function client(limit: number) {
  return defineObjectNode({
    name: "client",
    fake: ["clock"],
    immutable: true,
    create: ({ self }: Context): Client => ({
      editor: EditorState.create({ doc: START, plugins: [collab({ clientID: self })] }),
      edits: 0,
    }),
    view,
    hidden: ["unconfirmed"],
    actions: {
      edit: {
        enabled: ({ edits, doc }) => edits < limit && doc !== "doc(p)",
        run({ editor, edits }, context) {
          const transaction = transactionOf(editor, context.choose(editsOf(editor)));
          return { editor: push(editor.apply(transaction), context), edits: edits + 1 };
        },
      },
    },
    on: {
      steps({ editor, edits }, { entries }, context) {
        const senders = entries.map(({ by }) => by);
        const transaction = receiveTransaction(editor, entries.map(stepOf), senders);
        return { editor: push(editor.apply(transaction), context), edits };
      },
    },
  });
}

const server = defineNode<{ log: Entry[]; docs: string[] }, Message>({
  name: "server",
  initial: () => ({ log: [], docs: [START.toString()] }),
  on: {
    push(self, { version, entries }, { broadcast }) {
      if (version !== self.log.length) return;
      self.log.push(...entries);
      const docs = [START];
      for (const entry of self.log) docs.push(stepOf(entry).apply(docs.at(-1) as Node).doc as Node);
      self.docs = docs.map(String);
      broadcast("client", { type: "steps", version, entries });
    },
  },
});

interface State {
  nodes: { client: readonly ReturnType<typeof view>[]; server: readonly { docs: readonly string[] }[] };
}

const sameDoc = always<State>("same-doc", ({ nodes }) => {
  const docs = nodes.server[0]?.docs ?? [];
  const wrong = nodes.client.find((each) => each.unconfirmed.length === 0 && each.doc !== docs[each.version]);
  return wrong && violation(`a client has ${wrong.doc}, and the server ${docs[wrong.version]}`);
});

export default defineModel({
  name: "prosemirror",
  about: "prosemirror-collab",
  parameters: {
    edits: integer({ default: 3, min: 1, max: 9, about: "edits of client 0" }),
    rival: integer({ default: 1, min: 1, max: 9, about: "edits of client 1" }),
  },
  build: ({ edits, rival }) => ({
    system: actorSystem({ nodes: { client: [client(edits), client(rival)], server: [server] }, network: fifo() }),
    properties: [sameDoc],
  }),
});
