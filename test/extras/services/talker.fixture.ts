/** The server that the flows of flows.full.test.ts call. */
import { defineProcess, Failure, later } from "synod/services";

export const server = defineProcess({
  name: "server",
  initial: () => ({ said: [] as string[], isOpen: false, failures: 0 }),
  on: {
    say(self, { word }: { word: string }) {
      self.said = [...self.said, word].sort();
      return word;
    },
    echo: (_self, { number }: { number: number }) => number,
    open(self) {
      self.isOpen = true;
    },
    wait: (self) => (self.isOpen ? "open" : later),
    fail(self) {
      self.failures += 1;
      if (self.failures < 3) throw new Failure("busy");
      return self.failures;
    },
    toss: (_self, _request: object, { choose }) => choose(["heads", "tails"]),
  },
  optional: ["say", "echo", "open", "wait", "fail", "toss"],
});
