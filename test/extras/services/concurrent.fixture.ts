/** A client whose flow has two calls open at once. Earlier releases saved a trace for each of its properties. */
import { actorSystem, always, bag, defineModel, eventually, violation } from "synod";
import { defineProcess, Failure, later, load } from "synod/services";
import type * as Flows from "./loaded/concurrent.ts";

const flows = load<typeof Flows>(new URL("./loaded/concurrent.ts", import.meta.url));

const server = defineProcess({
  name: "server",
  initial: () => ({ price: 1 }),
  on: {
    read: (self) => self.price,
    write(self, { price }: { price: number }) {
      self.price = price;
    },
    poll() {
      throw new Failure("busy");
    },
    wait: () => later,
  },
});

const client = defineProcess({
  name: "client",
  initial: () => ({ seen: 0, isDone: false }),
  once: { main: flows.readAndPoll },
});

const system = actorSystem({
  nodes: { client: [client], server: [server] },
  network: bag({ noop: "leave" }),
  faults: { timeout: 0 },
});

type State = ReturnType<typeof system.state>;

const isDone = ({ nodes }: State) => nodes.client[0]?.isDone === true;

export const concurrent = defineModel({
  name: "concurrent",
  about: "a flow with concurrent calls",
  build: () => ({
    system,
    properties: [
      always<State>("is-fresh", ({ nodes }) =>
        nodes.client[0]?.seen === 1 ? violation("the price is old") : undefined,
      ),
      eventually("is-done", isDone),
    ],
  }),
});
