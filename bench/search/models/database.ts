/**
 * A model that is bad for decision diagrams, because one node has very many states: a database that remembers the order
 * of all writes. Its states share no parts, and each needs calls of the handler.
 */
import { actorSystem, always, bag, defineModel, defineNode, integer, violation } from "synod";

type Message = { type: "write"; client: number } | { type: "written" };
type Database = { log: number[] };
type Client = { isWaiting: boolean };
type State = { readonly nodes: { readonly database: readonly Database[]; readonly client: readonly Client[] } };

const createDatabase = (capacity: number) =>
  defineNode<Database, Message>({
    name: "database",
    initial: () => ({ log: [] }),
    on: {
      write({ log }, { client }, { from, send }) {
        if (log.length === capacity) return;
        log.push(client);
        send(from, { type: "written" });
      },
    },
  });

const createClient = (client: number) =>
  defineNode<Client, Message>({
    name: "client",
    initial: () => ({ isWaiting: false }),
    actions: {
      write: {
        enabled: ({ isWaiting }) => !isWaiting,
        run(state, { peers, send }) {
          state.isWaiting = true;
          for (const database of peers("database")) send(database, { type: "write", client });
        },
      },
    },
    on: {
      written(state) {
        state.isWaiting = false;
      },
    },
  });

export default defineModel({
  name: "database",
  about: "three clients append to the log of one database",
  parameters: { writes: integer({ default: 8, min: 1, max: 12, about: "writes that fit in the log" }) },
  build: ({ writes }) => ({
    system: actorSystem({
      nodes: { database: [createDatabase(writes)], client: [0, 1, 2].map(createClient) },
      network: bag({ noop: "consume" }),
    }),
    properties: [
      always<State>("fits", ({ nodes }) =>
        nodes.database.some(({ log }) => log.length > writes) ? violation("the log is too long") : undefined,
      ),
    ],
  }),
});
