/**
 * Two workers append to a file that only the lock holder may modify. The lock has a lease, so that a crashed holder
 * cannot keep it forever. A slow holder does not notice that its lease has expired, but the file rejects its writes if
 * it checks fencing tokens.
 */
import { actorSystem, always, bag, defineModel, flag, sometimes, violation } from "synod";
import { at, defineLock, defineProcess, Failure } from "synod/services";

const lease = defineLock();
const lock = at<typeof lease>("lock 0");

/**
 * The file must check tokens on reads too. Otherwise an earlier holder could still write after a later one has read.
 */
const file = (isFenced: boolean) => {
  const check = (self: { token: number }, token: number) => {
    if (isFenced && token < self.token) throw new Failure("stale token");
    self.token = token;
  };
  return defineProcess({
    name: "file",
    initial: () => ({ lines: 0, token: 0 }),
    on: {
      read(self, { token }: { token: number }) {
        check(self, token);
        return self.lines;
      },
      write(self, { lines, token }: { lines: number; token: number }) {
        check(self, token);
        self.lines = lines;
      },
    },
  });
};
const storage = at<ReturnType<typeof file>>("file 0");

const worker = defineProcess({
  name: "worker",
  initial: () => ({ added: 0 }),
  once: {
    *add({ here }) {
      const token = yield* lock.acquire();
      try {
        const lines = yield* storage.read({ token });
        yield* storage.write({ lines: lines + 1, token });
        yield* here((self) => {
          self.added += 1;
        });
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
      }
      yield* lock.release({ token });
    },
  },
});

const systemOf = (isFenced: boolean) =>
  actorSystem({
    nodes: { worker: [worker, worker], lock: [lease], file: [file(isFenced)] },
    network: bag({ noop: "leave" }),
    faults: { timeout: 1 },
  });

type Files = ReturnType<ReturnType<typeof systemOf>["state"]>;
const addedIn = ({ nodes }: Files) => nodes.worker.reduce((sum, { added }) => sum + added, 0);

const noLineIsLost = always<Files>("no-line-is-lost", (files) => {
  const lines = files.nodes.file[0]?.lines ?? 0;
  return addedIn(files) > lines
    ? violation(`${addedIn(files)} lines were added, but the file has ${lines}`)
    : undefined;
});

export const leases = defineModel({
  name: "lock",
  about: "a file protected by a lock with a lease",
  parameters: { isFenced: flag({ default: true, about: "whether the file rejects stale fencing tokens" }) },
  configurations: [
    { name: "", about: "with fencing tokens" },
    {
      name: "stale-holder",
      about: "the file accepts writes with stale tokens",
      set: { isFenced: false },
      expect: { violates: "no-line-is-lost" },
    },
  ],
  build: ({ isFenced }) => ({
    system: systemOf(isFenced),
    properties: [noLineIsLost, sometimes<Files>("both-have-added", (files) => addedIn(files) === 2)],
  }),
});
