// Anomalies between a service and its database, and the isolation levels that allow or prevent them.
import { actorSystem, always, bag, check, defineModel, type Faults, violation } from "synod";
import {
  defineHttpService,
  defineLock,
  defineProcess,
  defineStore,
  load,
  type StoreState,
  storeAt,
} from "synod/services";
import { expect, test } from "vitest";
import type * as Flows from "./loaded/anomalies.ts";
import type { Tables } from "./loaded/anomalies.ts";

const flows = load<typeof Flows>(new URL("./loaded/anomalies.ts", import.meta.url));

const LEVELS = ["read committed", "repeatable read", "serializable"] as const;
const db = storeAt<Tables>("db 0");
const accounts = [0, 1].map((id) => ({ id, amount: 0 }));

/** The state of all nodes as a property sees it. */
interface Seen {
  readonly db: readonly StoreState<Tables>[];
  readonly client: readonly { readonly isDone: boolean }[];
  // biome-ignore lint/suspicious/noExplicitAny: each test says what its other nodes are
  readonly [role: string]: readonly any[];
}

/** Returns the verdict for two clients that each run the same code once against a store. */
async function verdictOn(
  code: (index: number) => PromiseLike<unknown>,
  isRight: (seen: Seen) => boolean,
  { nodes = {}, faults = { timeout: 0 } }: { nodes?: Record<string, readonly object[]>; faults?: Faults } = {},
): Promise<string> {
  const client = defineProcess({
    name: "client",
    initial: () => ({ isDone: false }),
    once: {
      run: ({ index, here }) => code(index).then(() => here((self) => void Object.assign(self, { isDone: true }))),
    },
    durable: ["isDone"],
  });
  const system = actorSystem({
    nodes: {
      db: [defineStore<Tables>({ rows: { accounts, jobs: [{ id: 0 }] } })],
      client: [client, client],
      ...(nodes as object),
    },
    network: bag({ noop: "leave" }),
    faults,
  });
  const right = always("right in the end", ({ nodes: seen }: { nodes: Seen }) =>
    seen.client.every(({ isDone }) => isDone) && !isRight(seen) ? violation("wrong in the end") : undefined,
  );
  const build = () => ({ system, properties: [right] });
  const model = defineModel({ name: "clients", about: "two clients and a store", parameters: {}, build });
  return (await check(model())).verdict;
}

const amountsIn = ({ db: [store] }: Seen) => Object.values(store?.tables.accounts ?? {}).map(({ amount }) => amount);

test.each([
  ["read committed", "violated"],
  ["repeatable read", "held"],
  ["serializable", "held"],
] as const)("lost update under %s: %s", async (level, verdict) => {
  const code = () => flows.increment(level);
  expect(await verdictOn(code, (seen) => amountsIn(seen)[0] === 2)).toBe(verdict);
});

test("read committed loses no update if the row is locked first or incremented in the store", async () => {
  const adds = () => db.update("accounts", { where: { id: 0 }, add: { amount: 1 } });
  for (const code of [flows.lockAndIncrement, adds])
    expect(await verdictOn(code, (seen) => amountsIn(seen)[0] === 2)).toBe("held");
});

test.each([
  ["read committed", "violated"],
  ["repeatable read", "violated"],
  ["serializable", "held"],
] as const)("write skew under %s: %s", async (level, verdict) => {
  const code = (index: number) => flows.withdraw(level, index);
  expect(await verdictOn(code, (seen) => amountsIn(seen).includes(0))).toBe(verdict);
});

const provider = defineHttpService({
  name: "provider",
  initial: () => ({ charges: 0 }),
  on: {
    charge(self) {
      self.charges += 1;
    },
  },
});
const chargedOnce = (seen: Seen) => seen.provider?.[0].charges === 1;

test.each(LEVELS)("double charge under %s: only an idempotency key prevents it", async (level) => {
  const code =
    (request = {}) =>
    () =>
      // The provider refuses a request while another with its key is in progress.
      flows.charge(level, request).then(undefined, (error) => {
        if (!String(error).includes("idempotency key in use")) throw error;
      });
  const nodes = { provider: [provider] };
  expect(await verdictOn(code(), chargedOnce, { nodes })).toBe("violated");
  expect(await verdictOn(code({ idempotencyKey: "order 0" }), chargedOnce, { nodes })).toBe("held");
});

test.each(LEVELS)("duplicate message handling under %s: a unique key prevents it", async (level) => {
  const code = (isNoted: boolean) => () => flows.handleMessage(level, { isNoted });
  const isRight = (seen: Seen) => amountsIn(seen)[0] === 1;
  expect(await verdictOn(code(false), isRight)).toBe("violated");
  expect(await verdictOn(code(true), isRight)).toBe("held");
});

test.each([
  ["before doing the work", "violated"],
  ["in the same transaction as the work", "held"],
] as const)("lost job under read committed, if a worker deletes it %s: %s", async (when, verdict) => {
  const code = when === "before doing the work" ? flows.deleteBeforeWork : flows.deleteWithWork;
  // The job is either done or still available to the next worker.
  const isRight = (seen: Seen) => Object.keys(seen.db[0]?.tables.jobs ?? {}).length + Number(amountsIn(seen)[0]) === 1;
  expect(await verdictOn(code, isRight, { faults: { restart: 1 } })).toBe(verdict);
});

const lock = defineLock();

test.each([
  ["nothing", "read committed", "violated"],
  ["its fencing token", "read committed", "violated"],
  ["its fencing token", "repeatable read", "held"],
  ["its fencing token with the row locked", "read committed", "held"],
] as const)("stale lock holder that presents %s under %s: %s", async (shows, level, verdict) => {
  const code = () => flows.writeToken(level, shows);
  // The last write comes from the last holder of the lock.
  const isRight = (seen: Seen) => amountsIn(seen)[0] === 2;
  expect(await verdictOn(code, isRight, { nodes: { lock: [lock] }, faults: { timeout: 1 } })).toBe(verdict);
});

test("rejects an invalid statement in one sentence", async () => {
  const outcome = (code: () => PromiseLike<unknown>) =>
    verdictOn(code, () => true).catch(({ message }: Error) => message);
  const noId = { amount: 1 } as unknown as Tables["accounts"];
  expect(await outcome(() => db.insert("accounts", noId))).toContain("a row of accounts has no id");
  const set = { id: 7 } as object;
  expect(await outcome(() => db.update("accounts", { set }))).toContain(
    "an update changes the id of a row of accounts",
  );
  expect(() => defineStore({ rows: { a: [{ id: 1 }, { id: 1 }] } })).toThrow("two rows of a have the same id");
});

test("a statement outside the flow's open transaction survives that transaction's rollback", async () => {
  const isHalfDone = (seen: Seen) =>
    !amountsIn(seen).includes(7) && Object.keys(seen.db[0]?.tables.events ?? {}).length === 2;
  expect(await verdictOn(flows.insertOutsideTransaction, isHalfDone)).toBe("held");
});

test("concurrent statements of one transaction run in order, so they do not deadlock", async () => {
  expect(await verdictOn(flows.updateConcurrently, (seen) => amountsIn(seen).join() === "7,7")).toBe("held");
});
