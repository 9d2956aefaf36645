/**
 * Two workers append to a file that only the lock holder may modify. The lock has a lease, so that a crashed holder
 * cannot keep it forever. A slow holder does not notice that its lease has expired, but the file rejects its writes if
 * it checks fencing tokens.
 */
import { actorSystem, always, bag, defineModel, flag, sometimes, violation } from "synod";
import { defineProcess, load } from "synod/services";
import { file, lease } from "./lock/components.ts";
import type * as Flows from "./lock/flows.ts";

const flows = load<typeof Flows>(new URL("./lock/flows.ts", import.meta.url));

const worker = defineProcess({ name: "worker", initial: () => ({ added: 0 }), once: { add: flows.add } });

const systemOf = (isFenced: boolean) =>
  actorSystem({
    nodes: { worker: [worker, worker], lock: [lease], file: [file(isFenced)] },
    network: bag(),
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
