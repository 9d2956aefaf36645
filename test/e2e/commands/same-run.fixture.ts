// A model whose configurations all fail after the same two events.
import { always, choice, defineModel, flag, integer, transitionSystem, violation } from "synod";

export const twice = defineModel({
  name: "twice",
  about: "A counter that goes too far.",
  parameters: {
    spare: flag({ default: false, about: "has no effect" }),
    message: choice({ default: "too large", of: ["too large", "too high"], about: "the evidence" }),
    throws: flag({ default: false, about: "the property throws its message" }),
    stride: integer({ default: 1, min: 1, max: 2, about: "the size of every step after the first" }),
  },
  configurations: [
    { name: "", about: "the defaults" },
    { name: "spare", about: "the same failure", set: { spare: true } },
    { name: "reworded", about: "another message", set: { message: "too high" } },
    { name: "faster", about: "other states", set: { stride: 2 } },
  ],
  build: ({ message, stride, throws }) => ({
    system: transitionSystem<{ count: number }>({
      initial: { count: 0 },
      actions: [{ name: "add", reads: ["count"], next: ({ count }) => ({ count: count === 0 ? 1 : count + stride }) }],
    }),
    properties: [
      always<{ count: number }>("small", ({ count }) => {
        if (count > 1 && throws) throw new Error(message);
        return count > 1 ? violation(message) : undefined;
      }),
    ],
  }),
});
