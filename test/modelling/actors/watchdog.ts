// A watchdog that is fed in time forever never barks, although its timer is enabled throughout.
import { actorSystem, bag, defineModel, defineNode, eventually, flag, type Message } from "synod";

interface Dog {
  hasBarked: boolean;
}

const dog = (isFed: boolean) =>
  defineNode<Dog, Message>({
    name: "dog",
    initial: () => ({ hasBarked: false }),
    timers: {
      bark: {
        after: 100,
        enabled: (self) => !self.hasBarked,
        run(self) {
          self.hasBarked = true;
        },
      },
    },
    actions: isFed ? { feed: { run: (_, { resetTimer }) => resetTimer("bark") } } : {},
    on: {},
  });

type State = { readonly nodes: { readonly dog: readonly Dog[] } };

export const watchdog = defineModel({
  name: "watchdog",
  about: "a timer that is restarted again and again",
  parameters: { fed: flag({ default: false, about: "whether anything restarts the timer" }) },
  build: ({ fed }) => ({
    system: actorSystem({ nodes: { dog: [dog(fed)] }, network: bag({ noop: "consume" }), time: {} }),
    properties: [eventually<State>("barks", ({ nodes }) => nodes.dog.every(({ hasBarked }) => hasBarked))],
  }),
});
