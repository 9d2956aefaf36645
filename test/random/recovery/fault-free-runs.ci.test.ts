// The rules by which a system goes on once the faults are over, and what `recovers` concludes from that.
import { type AboutRecovery, check, eventually, recovers, type System, set, violation } from "synod";
import { describe, expect, test } from "vitest";
import { counters } from "../../search/engine/counters.ts";
import { modelOf } from "../../support/model-of.ts";
import { countIn, hasEntry, heartbeats, isDone, redirects, type ServiceState, service, ticker } from "./clusters.ts";

type Goal<State> = Parameters<typeof recovers<State>>[1];

async function resultOf<State>(system: System<State>, goal: Goal<State>, options?: AboutRecovery<State>) {
  return (await check(modelOf(system, recovers("progress", goal, options)))).properties[0];
}

const HELD = { status: "held", isRecovery: true };
const STUCK = { counterexample: { evidence: { details: { isStuckForGood: true } } } };
const LATE = { counterexample: { evidence: { details: { isStuckForGood: false } } } };
const tick = { run: (self: { count: number }) => void self.count++ };

describe("once the faults are over", () => {
  test("a lost request stays lost unless it is resent", async () => {
    const { counterexample } = (await resultOf(service(), isDone)) ?? {};
    expect(counterexample?.steps.map(({ event }) => event.kind)).toEqual(["lose"]);
    expect(counterexample?.evidence.details.continuation).toEqual([
      { title: "no fair step is enabled", lines: [] },
      { title: "the nodes in the end:", lines: ["client 0: isDone false, attempts 0"], shorter: [] },
    ]);
  });

  test("the timeout budget is lifted", async () => {
    expect(await resultOf(service({ resends: "on a timer", faults: { loss: 2 } }), isDone)).toMatchObject(HELD);
  });

  test.each(["on an unfair timer", "in an unfair action"] as const)("a resend %s is no rescue", async (resends) => {
    const result = await resultOf(service({ resends, attempts: 2 }), isDone);
    expect(result).toMatchObject(STUCK);
    expect(JSON.stringify(result?.counterexample?.evidence)).toContain(
      "enabled, but without `fair: true`: client 0 resend",
    );
  });

  test("a fair action runs", async () => {
    expect(await resultOf(service({ resends: "in a fair action", attempts: 1 }), isDone)).toMatchObject(HELD);
  });

  test.each([undefined, { delay: 10 }])("heartbeats prevent an election, with the time %j", async (time) => {
    const result = await resultOf(heartbeats(50, time), hasEntry);
    expect(result).toMatchObject(STUCK);
    expect(result?.counterexample?.evidence.details.continuation).toMatchObject([
      { title: expect.stringContaining("repeat forever"), lines: ["leader 0 heartbeat", "leader 0 → follower 0 beat"] },
      { title: "always reset in time: follower 0 election" },
      { title: "the nodes in the end:" },
    ]);
  });

  test("slow heartbeats do not", async () => {
    expect(await resultOf(heartbeats(400), hasEntry)).toMatchObject(HELD);
  });

  test("an election that is merely unlikely is not ruled out for good", async () => {
    expect(await resultOf(heartbeats(150.001), hasEntry)).toMatchObject(LATE);
  });

  test("nor is one that follows when the heartbeats stop", async () => {
    const system = ticker({
      beat: {
        after: 1,
        enabled: ({ count }) => count < 100,
        run(self, { resetTimer }) {
          self.count++;
          resetTimer("election");
        },
      },
      election: { after: 3, run: (self) => void Object.assign(self, { count: 200 }) },
    });
    expect(await resultOf(system, (state) => countIn(state) === 200)).toMatchObject(LATE);
    expect(await resultOf(system, (state) => countIn(state) === 200, { within: 50 })).toMatchObject(HELD);
  });

  test("a running timer has not expired", async () => {
    const system = ticker({
      lease: { after: 100, run() {} },
      poll: { after: 30, run: (self, { expired }) => void (expired("lease") && self.count++) },
    });
    expect(await resultOf(system, (state) => countIn(state) > 0)).toMatchObject(STUCK);
  });

  test("choices are drawn, so the first option does not win forever", async () => {
    const system = ticker({ toss: { run: (self, { choose }) => void (choose([false, true]) && self.count++) } });
    expect(await resultOf(system, (state) => countIn(state) > 1)).toMatchObject(HELD);
  });

  test("observers are updated", async () => {
    const isAnswered = ({ observed }: ServiceState) => observed.open === 0;
    expect(await resultOf(service(), isAnswered)).toMatchObject(STUCK);
    expect(await resultOf(service({ resends: "on a timer" }), isAnswered)).toMatchObject(HELD);
  });

  test("timers and other messages get their turn among messages that never stop", async () => {
    expect(await resultOf(redirects(), ({ nodes }) => nodes.client[0]?.isDone === true)).toMatchObject(HELD);
  });

  test("a goal counts even if it is true only between two deliveries", async () => {
    const system = ticker({
      twice: {
        run(_, { self, send }) {
          send(self, { type: "up" });
          send(self, { type: "up" });
        },
      },
    });
    const progress = recovers("progress", (state: ReturnType<typeof system.state>) => countIn(state) % 2 === 1);
    expect(await check(modelOf(system, progress))).toMatchObject({ properties: [HELD], warnings: [] });
  });

  test("a partition heals, unless it has heals: false", async () => {
    const partitioned = (heals: boolean) =>
      service({ resends: "on a timer", faults: { partition: { times: 1, heals } } });
    expect(await resultOf(partitioned(true), isDone)).toMatchObject(HELD);
    expect(await resultOf(partitioned(false), isDone)).toMatchObject(STUCK);
    expect(await resultOf(partitioned(false), isDone, { system: partitioned(true) })).toMatchObject(STUCK);
  });

  test("the messages that a set network holds may have been lost", async () => {
    const lossy = { network: set(), faults: {} };
    expect(await resultOf(service(lossy), isDone)).toMatchObject(STUCK);
    expect(await resultOf(service({ ...lossy, resends: "on a timer" }), isDone)).toMatchObject(HELD);
    await expect(resultOf(service(lossy), ({ network }) => network.all().length > 1)).rejects.toThrow("set network");
  });

  test("nodes may stay down", async () => {
    const system = service({ resends: "on a timer", servers: 2 });
    const isDoneWithoutOne: Goal<ServiceState> = (state, down) => isDone(state) && down.length === 1;
    expect(await resultOf(system, isDoneWithoutOne, { down: ["server 0"] })).toMatchObject(HELD);
    expect(await resultOf(system, isDone, { down: () => ["server 0", "server 1"] })).toMatchObject(STUCK);
  });
});

describe("the verdict", () => {
  test("names the deadline, which `within` raises", async () => {
    const system = ticker({ tick: { ...tick, after: 10 } });
    const late = await resultOf(system, (state) => countIn(state) === 30);
    expect(late).toMatchObject(LATE);
    expect(late?.counterexample?.evidence.message).toMatch(/within 20 times the longest timeout.*`within`/);
    expect(await resultOf(system, (state) => countIn(state) === 30, { within: 30 })).toMatchObject(HELD);
  });

  test("says what still changes before it suggests a later deadline", async () => {
    const late = await resultOf(ticker({ tick: { ...tick, after: 10 } }), () => false);
    expect(late?.counterexample?.evidence.message).toMatch(/change only `count`.*`within`/);
  });

  test("of `eventually` also shows the final state, as far as the goal reads it", async () => {
    const { properties } = await check(modelOf(service(), eventually("done", isDone)));
    expect(properties[0]?.counterexample?.evidence.details.continuation).toMatchObject([
      { title: "the nodes in the end:", lines: ["client 0: isDone false"] },
    ]);
  });

  test("comes even if timeouts grow without end", async () => {
    const system = ticker({ tick: { ...tick, after: ({ count }) => 2 ** count } });
    expect(await resultOf(system, () => false)).toMatchObject(LATE);
  });

  test("is undecided at a bound, which a larger system lifts", async () => {
    const bounded = (attempts: number) => service({ resends: "on a timer", attempts, faults: { loss: 2 } });
    const undecided = expect.stringContaining("the bound attempts");
    expect(await resultOf(bounded(1), isDone)).toMatchObject({ status: "unknown", undecided });
    expect(await resultOf(bounded(1), isDone, { system: bounded(2) })).toMatchObject(HELD);
  });

  test("is undecided if only a bound keeps a timer from spoiling the recovery", async () => {
    const system = ticker({
      tick: { ...tick, after: 20 },
      disrupt: { after: 10, run: (_, { reached }) => reached("terms") },
    });
    expect(await resultOf(system, (state) => countIn(state) > 1)).toMatchObject({ status: "unknown" });
  });

  test("needs no deadline if the states are exhausted", async () => {
    const system = ticker({ poll: { after: 1, run() {} }, cleanUp: { after: 1e9, run() {} } });
    expect(await resultOf(system, (state) => countIn(state) > 0)).toMatchObject(STUCK);
  });

  test("comes with a warning about a misspelt field", async () => {
    const typo = recovers<ServiceState>("progress", ({ nodes }) => Object(nodes.client[0]).isDon);
    expect((await check(modelOf(service(), typo))).warnings.join()).toContain("did you mean isDone?");
  });

  test("is an error with a trace if a handler throws in the fault-free run", async () => {
    const system = ticker({ tick: { run: (self) => void (++self.count > 3 && JSON.parse("boom")) } });
    await expect(resultOf(system, () => false)).rejects.toMatchObject({
      message: expect.stringContaining("in the fault-free run after the last step, ticker 0: tick threw"),
      run: { steps: [] },
    });
  });

  test("includes what is missing at the end", async () => {
    const result = await resultOf(service(), isDone, { missing: ({ observed }) => violation(`${observed.open} open`) });
    expect(result?.counterexample?.evidence.message).toBe("stuck forever, although the faults are over: 1 open");
  });
});

test.each<[string, unknown, object]>([
  ["within is 0", isDone, { within: 0 }],
  ["within is Infinity", isDone, { within: Number.POSITIVE_INFINITY }],
  ["withn", isDone, { withn: 5 }],
  ["down is a string", isDone, { down: "server 0" }],
  ["the result of down is undefined", isDone, { down() {} }],
  ["server 7 does not exist", isDone, { down: ["server 7"] }],
  ["not the result of actorSystem", isDone, { system: counters([1]) }],
  ["other nodes or observers", isDone, { system: service({ servers: 2 }) }],
  ["not true or false", () => violation("waiting"), {}],
  ["not true or false", () => [], {}],
  ["never awaited", async () => false, {}],
])("bad input is refused: %s", async (message, goal, options) => {
  await expect(resultOf(service(), goal as Goal<ServiceState>, options)).rejects.toThrow(message);
});

test("a transition system is refused", async () => {
  await expect(resultOf(counters([1]), () => false)).rejects.toMatchObject({ code: "SYN006" });
});
