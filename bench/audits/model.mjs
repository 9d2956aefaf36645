/** The specification in ballots.mjs as a model. */
import { always, defineModel, transitionSystem } from "synod";
import { initial, NODES, steps } from "./ballots.mjs";

const actions = NODES.map((me) => ({
  name: "node",
  args: { me },
  reads: ["messages", "nodes"],
  next: (state) => steps(state, me),
}));

export default defineModel({
  name: "ballots",
  about: "ballots over a set of messages",
  build: () => ({ system: transitionSystem({ initial, actions }), properties: [always("anything", () => undefined)] }),
});
