// The steps in which something other than an answer happens to a call, and the bounds of sequential code.
import {
  actorSystem,
  always,
  bag,
  type CheckOptions,
  check,
  defineNode,
  endsOnlyWhen,
  eventually,
  type Faults,
  type Property,
  possible,
  type System,
  scenario,
  shrink,
  simulate,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { trackMessages } from "../../../src/modelling/trace/message-tracker.ts";
import { parseTrace } from "../../../src/modelling/trace/trace-file.ts";
import { toShiviz } from "../../../src/report/trace/shiviz.ts";
import { summaryOf } from "../../differential/diagrams.ts";
import { sameInAllModes } from "../../differential/random-runs.ts";
import { createStateView, describeEvent, evaluateAtEnd, listEnabledSteps, replay } from "../../support/steps.ts";
import { type BankNode, bankWith, clientWith, type Paying, paying } from "./paying.ts";

const modelOf = <State>(system: System<State>, ...properties: Property<State>[]) => ({
  name: "paying",
  parameters: {},
  system,
  properties,
});

/** Describes the steps that are enabled after a scenario. */
function stepsAfter(system: System<unknown>, text = ""): string[] {
  const from = text === "" ? system : scenario(system, text).onwards;
  return listEnabledSteps(from, from.initial[0] ?? []).map(({ event }) => describeEvent(event));
}

const chargesIn = ({ nodes }: Paying) => nodes.bank[0]?.charges ?? 0;
const isCharged = (state: Paying) => chargesIn(state) > 0;
const once = always<Paying>("charged-once", (state) => (chargesIn(state) > 1 ? violation("charged twice") : undefined));
const anything = always<unknown>("anything", () => undefined);

const CHARGE = "client 0 → bank 0 charge amount 5";
const GIVES_UP = "client 0 gives up";
const LATE = "client 0 → bank 0 charge (late) amount 5";
const DROPPED = "client 0 ↛ bank 0 charge never arrives amount 5";
const DISCONNECTED = "client 0 ↛ bank 0 connection lost: charge amount 5";
const BEFORE = "bank 0 crashes before handling charge from client 0 amount 5";
const AFTER = "bank 0 crashes after handling charge from client 0 amount 5";
const LOSS = { loss: { times: 1, calls: true } };

describe("a call that waits", () => {
  const queueing: BankNode["on"] = {
    charge(self, _, { call }) {
      self.cached = 1;
      call?.answer({ waits: true });
    },
  };

  test("is queued once, in the step that changes the callee", () => {
    const system = paying({}, {}, bankWith({ on: queueing }));
    const { nodes } = scenario(system, CHARGE).end;
    expect([nodes.client[0]?.heard, nodes.bank[0]?.cached]).toEqual([["queued"], 1]);
    expect(stepsAfter(system, CHARGE)).toEqual([]);
  });

  test("keeps both changes if a node calls itself", () => {
    const node: ReturnType<typeof clientWith> = {
      ...clientWith({ to: "client 0" }),
      on: {
        charge(self, _, { call }) {
          self.heard.push("handled");
          call?.answer({ waits: true });
        },
      },
      durable: [],
    };
    const system = actorSystem({ nodes: { client: [node] }, network: bag({ noop: "leave" }), faults: { restart: 1 } });
    expect(stepsAfter(system)).toEqual(["client 0 → client 0 charge amount 5 waits"]);
    expect(scenario(system, "client 0 → client 0 charge").end.nodes.client[0]?.heard).toEqual(["handled", "queued"]);
  });

  test("is not handled before a crash", () => {
    const on: BankNode["on"] = {
      charge(self, _, { call }) {
        self.charges = 1;
        call?.answer(call.choose([{ waits: true }, { follows: true }] as const));
      },
    };
    const steps = stepsAfter(paying({}, { restart: 1 }, bankWith({ on })));
    expect(steps.filter((step) => step.includes("crashes"))).toEqual([BEFORE]);
  });
});

describe("a late call", () => {
  test("may arrive or not, without a budget", () => {
    const system = paying({ timesOut: true });
    expect(stepsAfter(system, GIVES_UP)).toEqual([LATE, DROPPED]);
    expect(scenario(system, `${GIVES_UP}\n${DROPPED}`).end.nodes.client[0]?.heard).toEqual(["timeout", "dropped"]);
  });

  test.each([endsOnlyWhen<Paying>("charged", isCharged), possible<Paying>("charged", isCharged)])(
    "that never arrives violates a property of the kind $kind",
    async (property) => {
      const { properties } = await check(modelOf(paying({ timesOut: true }), property));
      expect(properties[0]?.counterexample?.steps.map(({ event }) => describeEvent(event))).toEqual([
        GIVES_UP,
        DROPPED,
      ]);
      const declining = paying({ timesOut: true, declines: ["dropped"] });
      expect((await check(modelOf(declining, property))).verdict).toBe("held");
    },
  );

  test("does not have to be dropped", async () => {
    const on: BankNode["on"] = { charge: (_, __, { call }) => call?.answer({ waits: true }) };
    const gone = eventually<Paying>("gone", ({ nodes }) => nodes.client[0]?.heard.includes("dropped") === true);
    const model = modelOf(paying({ timesOut: true }, {}, bankWith({ on })), gone);
    const [searched] = (await check(model)).properties;
    const [simulated] = (await simulate(model, { runs: 10, seed: 1 })).failures;
    for (const found of [searched, simulated])
      expect(found?.counterexample?.steps.map(({ event }) => describeEvent(event))).toEqual([GIVES_UP]);
  });

  test("is not a loss, and is not missed if there is none", async () => {
    const lossy = await check(modelOf<Paying>(paying({ timesOut: true }, { loss: 1 }), anything));
    expect(lossy.neverEnabled).toEqual(["loss"]);
    expect(lossy.warnings).toEqual(["the loss budget applies to calls only with `loss: { times: 1, calls: true }`"]);
    expect(await check(modelOf(paying(), once))).toMatchObject({ verdict: "held", warnings: [] });
  });
});

describe("a connection", () => {
  test("breaks as often as the loss budget allows, and the request may still arrive", async () => {
    const system = paying({ attempts: 2 }, LOSS);
    expect(stepsAfter(system)).toEqual([CHARGE, DISCONNECTED]);
    expect(stepsAfter(system, DISCONNECTED)).toEqual([CHARGE, LATE, DROPPED]);
    expect(await check(modelOf(paying({}, LOSS), once))).toMatchObject({ verdict: "held", warnings: [] });
  });

  test("of a late call does not break", () => {
    expect(stepsAfter(paying({ timesOut: true }, LOSS), GIVES_UP)).toEqual([LATE, DROPPED]);
  });

  test.each<[Faults["loss"], string[]]>([
    [1, []],
    [{ times: 1, calls: false }, []],
    [{ times: 1, calls: true, only: ["client 0"] }, []],
    [{ times: 1, calls: true, messages: [] }, []],
    [{ times: 1, calls: true, only: ["bank 0"], messages: ["charge"] }, [DISCONNECTED]],
  ])("with the budget %j has the faults %j", (loss = 0, faults) => {
    expect(stepsAfter(paying({}, { loss }))).toEqual([CHARGE, ...faults]);
  });

  test("needs a valid budget", () => {
    const given = (faults: object) => () => paying({}, faults as Faults);
    expect(given({ loss: { times: 1, calls: "yes" } })).toThrow(/the loss budget: calls .*a boolean/);
    expect(given({ loss: { times: 1, call: true } })).toThrow("the loss budget has the unknown field call");
    expect(given({ restart: { times: 1, calls: true } })).toThrow("the restart budget cannot have `calls`");
    expect(given({ duplication: { times: 0, calls: true } })).toThrow("the duplication budget cannot have `calls`");
  });
});

/** A bank whose handler has choices, and whose handler and restart both send to the same node and record events. */
function busy(faults: Faults, clients = 1) {
  const bank = bankWith({
    on: {
      charge(self, _, context) {
        self.charges += context.call?.choose([1, 2, 2]) ?? 0;
        context.send("auditor 0", { type: "receipt" });
        context.record("charged");
      },
    },
    restart(_, context) {
      context.send("auditor 0", { type: "back" });
      context.record("restarted");
    },
  });
  const auditor = defineNode<{ hasReceipt: boolean }, { readonly type: "receipt" | "back" }>({
    name: "auditor",
    initial: () => ({ hasReceipt: false }),
    on: { receipt: () => ({ hasReceipt: true }), back: () => ({ hasReceipt: false }) },
  });
  const client = clientWith({ attempts: 2 });
  return actorSystem({
    nodes: { client: Array.from({ length: clients }, () => client), bank: [bank], auditor: [auditor] },
    network: bag({ noop: "leave" }),
    observers: { history: { initial: "", observe: (seen: string, event: unknown) => `${seen}${event};` } },
    faults,
  });
}

describe("a callee", () => {
  test("crashes before or after it handles a request, as the restart budget allows", () => {
    const system = paying({ attempts: 2 }, { restart: 1 });
    expect(stepsAfter(system)).toEqual([CHARGE, BEFORE, AFTER]);
    const { nodes } = scenario(system, AFTER).end;
    expect([nodes.bank[0], nodes.client[0]?.heard]).toEqual([{ charges: 1, cached: 0 }, ["crashed"]]);
    expect(scenario(system, BEFORE).end.nodes.bank[0]).toEqual({ charges: 0, cached: 0 });
    expect(stepsAfter(system, AFTER)).toEqual([CHARGE]);
    expect(stepsAfter(system, CHARGE)).toEqual(["bank 0 crashes and restarts"]);
  });

  test("crashes in only one way if handling the request leaves no trace", () => {
    expect(stepsAfter(paying({}, { restart: 1 }, bankWith({ durable: [] })))).toEqual([CHARGE, BEFORE]);
  });

  test("does not crash during a late call, or if the budget is for other nodes", () => {
    expect(stepsAfter(paying({ timesOut: true }, { restart: 1 }), GIVES_UP)).toEqual([LATE, DROPPED]);
    expect(stepsAfter(paying({}, { restart: { times: 1, only: [] } }))).toEqual([CHARGE]);
  });

  test("keeps the messages and events of each of the handler's choices", () => {
    const system = busy({ restart: 1 });
    const crashes = listEnabledSteps(system, system.initial[0] ?? []).filter(
      ({ event }) => describeEvent(event) === AFTER,
    );
    const outcomes = crashes.map(({ after }) => createStateView(system, after));
    expect(outcomes.map(({ nodes }) => nodes.bank[0]?.charges)).toEqual([1, 2]);
    expect(outcomes.map(({ observed }) => observed.history)).toEqual(["charged;restarted;", "charged;restarted;"]);
    const inbox = system.components.findIndex(({ inboxOf }) => inboxOf === "auditor 0");
    const sent = ["back", "receipt"].map((type) => ({ from: "bank 0", message: { type } }));
    expect(crashes.map(({ after }) => after[inbox])).toEqual([sent, sent]);
  });
});

test("code that declines a fault, or has no `notify`, has no such step", () => {
  const faults = { ...LOSS, restart: 1 };
  for (const habits of [{ hasNotify: false }, { declines: ["dropped", "disconnected", "crashed"] as const }]) {
    const system = paying({ ...habits, timesOut: true }, faults);
    expect(stepsAfter(system)).toEqual([GIVES_UP, CHARGE]);
    expect(stepsAfter(system, GIVES_UP)).toEqual([LATE]);
  }
  expect(paying().groups).toHaveLength(paying({ hasNotify: false }).groups.length);
});

describe("a bound of sequential code", () => {
  const retrying = { attempts: 9, retries: 2 };

  test.each([
    ["an answer", { repeats: true }, {}],
    ["a timeout", { timesOut: true }, {}],
    ["a broken connection", {}, { loss: { times: 3, calls: true } }],
    ["a crash", {}, { restart: 3 }],
  ])("cuts off the step after %s, without a warning", async (_, habits, faults) => {
    const within = always<Paying>("within", ({ nodes }) =>
      (nodes.client[0]?.calls ?? 0) > 2 ? violation("beyond") : undefined,
    );
    const result = await check(modelOf(paying({ ...retrying, ...habits }, faults, bankWith(), { other: 1 }), within));
    expect(result).toMatchObject({ verdict: "held", warnings: [] });
    expect(result.bounds).toContainEqual({ name: "retries", limit: 2, reached: true });
  });

  test("leaves an ending open unless `upTo` names it", async () => {
    const system = paying({ ...retrying, repeats: true });
    const ends = (upTo: string[]) =>
      check(
        modelOf(
          system,
          endsOnlyWhen<Paying>("ends", () => false, { upTo }),
        ),
      );
    expect((await ends([])).properties[0]?.cutOff?.bounds).toEqual(["retries"]);
    expect(await ends(["retries"])).toMatchObject({ verdict: "held", warnings: [] });
  });

  test("yields to the system's own declaration", () => {
    const { bounds } = paying(retrying, {}, bankWith(), { retries: 7 });
    expect(bounds.map(({ name, limit }) => [name, limit])).toEqual([["retries", 7]]);
  });

  test("does not make other bounds unknown, and is not mentioned if it is not reached", async () => {
    const on: BankNode["on"] = { charge: (_, __, { reached }) => reached("charges") };
    const ends = endsOnlyWhen<Paying>("ends", () => false, { upTo: ["retries", "typo"] });
    expect((await check(modelOf(paying(retrying, {}, bankWith({ on })), ends))).warnings).toEqual([
      "`upTo` of ends names typo, which never cuts off a run; these bounds can: charges",
    ]);
    const endless = paying({ attempts: 9999, retries: 9999, repeats: true });
    const { growth } = await check(modelOf<Paying>(endless, anything), { maxStates: 300 });
    expect(growth?.advice.join()).toMatch(/^(?!.*retries).+/);
  });
});

describe("the tools agree", () => {
  test.each<[string, CheckOptions]>([
    ["decision diagrams", { engine: "diagrams" }],
    ["a reduced search", { reduce: true }],
  ])("%s and the explicit search", async (_, options) => {
    const system = busy({ ...LOSS, restart: 1 }, 2);
    const few = always<ReturnType<typeof system.state>>("few", ({ nodes }) =>
      (nodes.bank[0]?.charges ?? 0) > 7 ? violation("many") : undefined,
    );
    const model = modelOf(system, few, anything);
    const explicit = summaryOf(await check(model, { engine: "explicit", until: ["anything"] }));
    const other = summaryOf(await check(model, { ...options, until: ["anything"] }));
    expect(explicit.properties.few).toMatchObject({ status: "violated", steps: 5 });
    expect(other).toEqual({ ...explicit, ...(options.reduce && { distinct: other.distinct }) });
    if (options.reduce) expect(other.distinct).toBeLessThan(explicit.distinct);
  });

  test("a reduced search keeps a message that the caller ignores only until its callee crashes", async () => {
    const base = clientWith();
    const client: typeof base = {
      ...base,
      start: (_, { send, self }) => send(self, { type: "back" }),
      on: { back: (self) => void (self.heard.join() === "crashed" && self.heard.push("back")) },
    };
    const nodes = { client: [{ ...client, timers: { idle: { run: () => undefined } } }], bank: [bankWith()] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults: { restart: 1, timeout: 0 } });
    const deaf = always<Paying>("deaf", ({ nodes }) =>
      nodes.client[0]?.heard.includes("back") ? violation("heard") : undefined,
    );
    expect((await check(modelOf<Paying>(system, deaf), { reduce: true })).verdict).toBe("violated");
  });

  test("random runs take every new step, and replay", () => {
    const system = busy({ ...LOSS, restart: 1 });
    const runs = [1, 2].flatMap((seed) => sameInAllModes({ system, properties: [] }, seed));
    const taken = runs.flatMap(({ initial, steps }) => replay(system, initial, steps).steps);
    expect(taken.map(({ event, choice }) => `${describeEvent(event)} ${choice}`)).toEqual(
      expect.arrayContaining([`${DROPPED} 0`, `${DISCONNECTED} 0`, `${BEFORE} 0`, `${AFTER} 0`, `${AFTER} 1`]),
    );
  });

  test.each([
    [LOSS, 3],
    [{ restart: 1 }, 2],
  ])("with %j, a simulated failure shrinks to %i steps, as the search finds", async (faults, length) => {
    const model = modelOf(paying({ attempts: 4 }, faults), once);
    expect((await check(model)).properties[0]?.counterexample?.steps).toHaveLength(length);
    const { counterexample } = (await simulate(model, { runs: 50, seed: 1 })).failures[0] ?? {};
    const shrunk = await shrink(model, { property: once.name, initial: 0, steps: counterexample?.steps ?? [] });
    expect(shrunk?.steps).toHaveLength(length);
    const stored = JSON.stringify({ ...TRACE, steps: shrunk?.steps.map(({ event, choice }) => ({ event, choice })) });
    const run = replay(model.system.fresh(), 0, parseTrace("stored", stored).steps);
    expect(evaluateAtEnd(model.system, once, run)?.message).toBe("charged twice");
  });
});

const TRACE = { formatVersion: 2, model: "paying", property: "charged-once", parameters: {}, initial: 0 };

describe("reports", () => {
  test("a stored crash must describe its call", () => {
    const event = { kind: "restart", node: "bank 0", during: { from: "client 0" } };
    const text = JSON.stringify({ ...TRACE, steps: [{ event, choice: 0 }] });
    expect(() => parseTrace("stored", text)).toThrow("step 1 is not an event");
  });

  test("a crash omits the hidden fields of the request", () => {
    const system = paying({}, { restart: 1 }, bankWith({ hidden: ["amount"] }));
    const text = "bank 0 crashes after handling charge from client 0";
    expect(scenario(system, text).steps.map(({ shown }) => describeEvent(shown))).toEqual([text]);
  });

  test("a lost call is not received, and the caller learns only of the faults that it waits for", () => {
    const system = paying({ attempts: 2 }, { ...LOSS, restart: 1 });
    const run = replay(system, 0, scenario(system, [DISCONNECTED, DROPPED, AFTER].join("\n")).steps);
    expect(trackMessages(system.components, run).copies.map((copy) => copy?.isReceived)).toEqual([
      false,
      false,
      undefined,
    ]);
    expect(
      toShiviz({ ...run, components: system.components })
        .trim()
        .split("\n")
        .slice(4),
    ).toEqual([
      DISCONNECTED,
      'network {"client_0":1,"network":1}',
      "charge fails",
      'client_0 {"client_0":2,"network":1}',
      DROPPED,
      'network {"client_0":2,"network":2}',
      AFTER,
      'bank_0 {"bank_0":2,"client_0":2,"network":1}',
      "charge fails",
      'client_0 {"client_0":3,"network":1,"bank_0":2}',
    ]);
  });
});
