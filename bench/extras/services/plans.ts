/** One process with up to four concurrent flows, each in a transaction: three webhooks, one of them duplicated. */
import { actorSystem, bag, defineModel, endsOnlyWhen } from "synod";
import { at, defineProcess, defineStore, type Flow, storeAt } from "synod/services";

type Tables = { plans: { id: number; version: number } };
const store = defineStore<Tables>();

const provider = defineProcess({
  name: "provider",
  initial: () => ({ version: 0 }),
  on: { retrieve: (self) => self.version },
  timers: {
    change: {
      enabled: ({ version }) => version < 3,
      run: (self, { post }): void => post(at<typeof api>("api 0").webhook({ version: ++self.version })),
    },
  },
});

const api = defineProcess({
  name: "api",
  flows: {
    *webhook(_, { version }: { version: number }): Flow<void> {
      yield* storeAt<Tables>("db 0").transaction("read committed", function* (tx) {
        yield* tx.insert("plans", { id: 0, version }, { onConflict: "do nothing" });
        yield* tx.select("plans", { lock: "for update" });
        yield* tx.update("plans", { set: { version: yield* at<typeof provider>("provider 0").retrieve() } });
      });
    },
  },
});

const system = actorSystem({
  nodes: { provider: [provider], api: [api], db: [store] },
  network: bag({ noop: "leave" }),
  faults: { duplication: { times: 1, messages: ["webhook"] } },
});
const agrees = endsOnlyWhen<ReturnType<typeof system.state>>(
  "agrees-in-the-end",
  ({ nodes }) => nodes.db[0]?.tables.plans?.[0]?.version === 3,
);
export default defineModel({
  name: "plans",
  about: "three webhooks, one of them twice",
  build: () => ({ system, properties: [agrees] }),
});
