// Percolator-style transactions on bank accounts, one account to a store. A transfer locks both accounts, and is
// decided at the first, its primary. A reader that meets a lock asks the primary to settle that transaction.
import type { Address, HandlerContext, Observer } from "synod";
import { actorSystem, always, bag, choice, defineModel, defineNode, integer, recovers, violation } from "synod";

const BUGS = ["none", "no-tombstone", "merges-rollbacks", "unlocks-any", "newest-write-only", "commits-any"] as const;
type Bug = (typeof BUGS)[number];
const BALANCE = 100;

type Lock = { readonly start: number; readonly primary: number; readonly value: number };
type Write = { readonly start: number; readonly commit: number; readonly value: number };
type Message =
  | { type: "stamp"; id: number }
  | { type: "stamped"; id: number; time: number }
  | { type: "get"; start: number }
  | { type: "got"; start: number; key: number; value: number }
  | { type: "locked"; key: number; lock: Lock }
  | { type: "inspect"; start: number; key: number }
  | { type: "prewrite"; lock: Lock }
  | { type: "prewritten"; start: number; key: number; isOk: boolean }
  | { type: "commit"; start: number; commit: number }
  | { type: "decided"; start: number; isOk: boolean }
  | { type: "resolve"; start: number; commit: number | null };
type Event = { type: "audited"; total: number } | { type: "transferred"; start: number };
type Context = HandlerContext<Message, Event>;

type Store = { lock: Lock | null; writes: Write[]; rollbacks: number[] };
type Phase = "starting" | "reading" | "locking" | "stamping" | "committing";
type Transaction = Record<"start" | "commit", number> & Record<"keys" | "waiting" | "values", number[]>;
type Client = { begun: number; open: (Transaction & { phase: Phase; isAudit: boolean }) | null };

const countTo = (length: number) => Array.from({ length }, (_, at) => at);
const addressStore = (key: number): Address => `store ${key}`;

const oracle = defineNode<{ time: number }, Message>({
  name: "oracle",
  initial: () => ({ time: 0 }),
  durable: ["time"],
  on: { stamp: (self, { id }, { from, send }) => send(from, { type: "stamped", id, time: ++self.time }) },
});

function rollBack(self: Store, start: number, bug: Bug) {
  const isLocked = self.lock?.start === start;
  // Mistake: a rollback deletes the row's lock without looking at whose it is.
  if (isLocked || bug === "unlocks-any") self.lock = null;
  // Mistake: without a lock there seems to be nothing to roll back, so no record is left.
  if (self.rollbacks.includes(start) || (!isLocked && bug === "no-tombstone")) return;
  // Mistake: to save space, a rollback record replaces the older ones.
  if (bug === "merges-rollbacks") self.rollbacks = self.rollbacks.filter((other) => other > start);
  self.rollbacks = [...self.rollbacks, start].sort((a, b) => a - b);
}

function commitLock(self: Store, start: number, commit: number) {
  if (self.lock !== null) self.writes.push({ start, commit, value: self.lock.value });
  self.lock = null;
}

const defineStore = (bug: Bug) =>
  defineNode<Store, Message>({
    name: "store",
    initial: () => ({ lock: null, writes: [], rollbacks: [] }),
    durable: ["lock", "writes", "rollbacks"],
    on: {
      get({ lock, writes }, { start }, { from, index: key, send }) {
        if (lock !== null && lock.start < start) return send(from, { type: "locked", key, lock });
        const value = writes.findLast(({ commit }) => commit < start)?.value ?? BALANCE;
        send(from, { type: "got", start, key, value });
      },
      prewrite(self, { lock }, { from, index: key, send }) {
        const { start } = lock;
        const isStale = self.rollbacks.includes(start) || self.writes.some(({ commit }) => commit > start);
        if (!isStale) self.lock ??= lock;
        send(from, { type: "prewritten", start, key, isOk: self.lock?.start === start });
      },
      commit(self, { start, commit }, { from, send }) {
        // Mistake: the commit point checks that the primary is still locked, but not by whom.
        if (self.lock?.start === start || bug === "commits-any") commitLock(self, start, commit);
        send(from, { type: "decided", start, isOk: self.writes.some((write) => write.start === start) });
      },
      inspect(self, { start, key }, { choose, index, send }) {
        if (self.lock?.start === start && choose(["alive", "expired"]) === "alive") return;
        // Mistake: the fate of a transaction is looked up in the newest version of its primary alone.
        const writes = bug === "newest-write-only" ? self.writes.slice(-1) : self.writes;
        const commit = writes.find((write) => write.start === start)?.commit ?? null;
        if (commit === null) rollBack(self, start, bug);
        if (key !== index) send(addressStore(key), { type: "resolve", start, commit });
      },
      resolve(self, { start, commit }) {
        if (commit === null) rollBack(self, start, bug);
        else if (self.lock?.start === start) commitLock(self, start, commit);
      },
    },
  });

const numberStamp = ({ begun, open }: Client) => 2 * begun + (open?.phase === "stamping" ? 1 : 0);

function sendRequests(self: Client, { send }: Context) {
  if (self.open === null) return;
  const { phase, start, commit, keys, waiting, values } = self.open;
  const [primary] = keys;
  if (phase === "starting" || phase === "stamping") return send("oracle 0", { type: "stamp", id: numberStamp(self) });
  if (phase === "committing") return send(addressStore(primary), { type: "commit", start, commit });
  for (const key of waiting) {
    const lock = { start, primary, value: values[keys.indexOf(key)] + (key === primary ? -1 : 1) };
    send(addressStore(key), phase === "reading" ? { type: "get", start } : { type: "prewrite", lock });
  }
}

function enterPhase(self: Client, phase: Phase, context: Context) {
  if (self.open !== null) Object.assign(self.open, { phase, waiting: [...self.open.keys] });
  sendRequests(self, context);
}

const defineClient = (accounts: number, transactions: number) =>
  defineNode<Client, Message, Event>({
    name: "client",
    initial: () => ({ begun: 0, open: null }),
    durable: ["begun"],
    actions: {
      begin: {
        enabled: ({ begun, open }) => open === null && begun < transactions,
        run(self, context) {
          const all = countTo(accounts);
          const payer = context.choose([null, ...all]);
          const keys = payer === null ? all : [payer, context.choose(all.filter((key) => key !== payer))];
          const values = keys.map(() => 0);
          self.begun += 1;
          self.open = { phase: "starting", isAudit: payer === null, start: 0, commit: 0, keys, waiting: [], values };
          sendRequests(self, context);
        },
      },
    },
    timers: { retry: { after: 100, enabled: ({ open }) => open !== null, run: sendRequests } },
    on: {
      stamped(self, { id, time }, context) {
        const { open } = self;
        if (id !== numberStamp(self) || (open?.phase !== "starting" && open?.phase !== "stamping")) return;
        open[open.phase === "starting" ? "start" : "commit"] = time;
        enterPhase(self, open.phase === "starting" ? "reading" : "committing", context);
      },
      locked: (_, { key, lock }, { send }) =>
        send(addressStore(lock.primary), { type: "inspect", start: lock.start, key }),
      got(self, { start, key, value }, context) {
        const { open } = self;
        if (open?.phase !== "reading" || open.start !== start) return;
        open.values[open.keys.indexOf(key)] = value;
        open.waiting = open.waiting.filter((other) => other !== key);
        if (open.waiting.length > 0) return;
        if (!open.isAudit) return enterPhase(self, "locking", context);
        context.record({ type: "audited", total: open.values.reduce((sum, each) => sum + each - BALANCE, 0) });
        self.open = null;
      },
      prewritten(self, { start, key, isOk }, context) {
        const { open } = self;
        if (open?.phase !== "locking" || open.start !== start) return;
        open.waiting = open.waiting.filter((other) => other !== key);
        if (isOk) return open.waiting.length === 0 ? enterPhase(self, "stamping", context) : undefined;
        for (const each of open.keys) context.send(addressStore(each), { type: "resolve", start, commit: null });
        self.open = null;
      },
      decided(self, { start, isOk }, { record, send }) {
        const { open } = self;
        if (open?.phase !== "committing" || open.start !== start) return;
        send(addressStore(open.keys[1]), { type: "resolve", start, commit: isOk ? open.commit : null });
        if (isOk) record({ type: "transferred", start });
        self.open = null;
      },
    },
  });

/** The surplus that the latest audit has found, and the transfers that were reported as committed. */
type History = { readonly surplus: number; readonly transfers: readonly number[] };
const history: Observer<History, Event> = {
  initial: { surplus: 0, transfers: [] },
  observe: (seen, event) =>
    event.type === "audited"
      ? { ...seen, surplus: event.total }
      : { ...seen, transfers: [...seen.transfers, event.start].sort((a, b) => a - b) },
};

interface State {
  readonly nodes: { readonly store: readonly Store[]; readonly client: readonly Client[] };
  readonly observed: { readonly history: History };
}

const auditsBalance = always<State>("audits-balance", ({ observed: { history } }) =>
  history.surplus === 0 ? undefined : violation(`an audit is off by ${history.surplus}`),
);
const transfersAreWhole = always<State>("confirmed-transfers-are-whole", ({ nodes, observed }) => {
  const hasPart = ({ lock, writes }: Store, start: number) => [lock, ...writes].some((each) => each?.start === start);
  const torn = observed.history.transfers.find((start) => nodes.store.filter((at) => hasPart(at, start)).length < 2);
  return torn === undefined ? undefined : violation(`transfer ${torn} is confirmed, but an account has lost it`);
});
const areIdle = ({ nodes }: State) => nodes.client.every(({ open }) => open === null);
const transactionsEnd = recovers<State>("transactions-end", areIdle, { simulateOnly: true });

export default defineModel({
  name: "percolator",
  about: "bank transfers and audits under snapshot isolation",
  parameters: {
    accounts: integer({ default: 2, min: 2, about: "the number of accounts" }),
    clients: integer({ default: 2, min: 1, about: "the number of clients" }),
    transactions: integer({ default: 1, min: 1, about: "the transactions of each client" }),
    losses: integer({ default: 0, about: "the number of lost messages" }),
    duplicates: integer({ default: 0, about: "the number of duplicated messages" }),
    restarts: integer({ default: 0, about: "the number of crashes" }),
    timeouts: integer({ default: 0, about: "the number of timeouts" }),
    bug: choice({ default: "none", of: BUGS, about: "a mistake" }),
  },
  configurations: [
    { name: "", about: "two concurrent transactions" },
    {
      name: "drawn",
      about: "random sizes and faults",
      runs: 20,
      draw: {
        accounts: { min: 2, max: 4 },
        clients: { min: 2, max: 4 },
        transactions: { min: 1, max: 10 },
        losses: { min: 0, max: 8 },
        duplicates: { min: 0, max: 6 },
        restarts: { min: 0, max: 4 },
        timeouts: [4, 300, 300],
      },
    },
  ],
  build: ({ accounts, clients, transactions, losses, duplicates, restarts, timeouts, bug }) => ({
    system: actorSystem({
      nodes: {
        oracle: [oracle],
        store: countTo(accounts).map(() => defineStore(bug)),
        client: countTo(clients).map(() => defineClient(accounts, transactions)),
      },
      network: bag(),
      faults: { loss: losses, duplication: duplicates, restart: restarts, timeout: timeouts },
      observers: { history },
    }),
    properties: [auditsBalance, transfersAreWhole, transactionsEnd],
  }),
});
