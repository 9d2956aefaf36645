// Guided runs notice when a node forgets something, by trying its old messages again outside the run.
import { actorSystem, bag, type Checkable, defineNode, type MessageContext, simulate } from "synod";
import { expect, onTestFinished, test, vi } from "vitest";
import { vrDisklessRecovery } from "../../../../models/published/vr-diskless-recovery.ts";
import { ComparisonCache } from "../../../../src/random/simulate/guided/comparisons.ts";
import { GuidedFocus } from "../../../../src/random/simulate/guided/focus.ts";
import { ForgottenStates } from "../../../../src/random/simulate/guided/forgotten-state.ts";
import { trimRun } from "../../../../src/random/simulate/guided/trimming.ts";
import { RandomRunner, ROUND_LENGTH } from "../../../../src/random/simulate/runner.ts";
import { toSchedule } from "../../../../src/random/walk/walk.ts";
import { watchModel } from "../../../../src/tools/mutants/recording.ts";
import { guidedRunOf } from "./guided-run.ts";

type Store = { value: number; isCleared: boolean; ticks: number };
type Put = { type: "put" };
type Handler = (self: Store, message: Put, context: MessageContext<Put>) => void;

/** A store gets one message, and may clear its value afterwards. */
function storeWith(put: Handler) {
  const store = defineNode<Store, Put>({
    name: "store",
    initial: () => ({ value: 0, isCleared: false, ticks: 0 }),
    start: (_, { send }) => send("store 0", { type: "put" }),
    actions: {
      tick: { enabled: ({ ticks }) => ticks < 2, run: (self) => void self.ticks++ },
      clear: {
        enabled: ({ value }) => value > 0,
        run: (self) => void Object.assign(self, { value: 0, isCleared: true }),
      },
    },
    on: { put },
  });
  const system = actorSystem({ nodes: { store: [store] }, network: bag({ noop: "leave" }), bounds: { puts: 1 } });
  return { name: "store", parameters: {}, system, properties: [] };
}

function afterClearing(put: Handler) {
  const { run, take } = guidedRunOf(storeWith(put));
  const forgottenStates = new ForgottenStates(run, new ComparisonCache());
  take("tick", "put", "tick", "clear");
  return { run, hasForgotten: () => forgottenStates.probeLastStep().length > 0 };
}

function assign(self: Store): void {
  self.value = 1;
}

test.each<[string, boolean, Handler]>([
  ["would take effect again", true, assign],
  ["would be refused", false, (self) => (self.isCleared ? undefined : assign(self))],
  ["would count twice anyway", false, (self) => void self.value++],
])("losing the effect of a message that %s counts as forgetting: %s", (_, hasForgotten, put) => {
  expect(afterClearing(put).hasForgotten()).toBe(hasForgotten);
});

test("trimming keeps only the steps that a forgetting step needs, and counts those that it tries", () => {
  const { run, hasForgotten } = afterClearing(assign);
  const shortest = trimRun(run, toSchedule(run.walk), hasForgotten);
  expect(shortest && toSchedule(shortest).steps.map(({ event }) => event.kind)).toEqual(["deliver", "act"]);
  expect(run.checked.steps).toBeGreaterThan(8);
});

test.each<[string, Handler]>([
  ["throws", () => JSON.parse("")],
  ["reaches a bound", (_, __, { reached, choose }) => reached(choose(["puts"]))],
  ["complains", () => globalThis.console.assert(false)],
  [
    "never returns",
    (self) => {
      while (self.isCleared) self.value++;
    },
  ],
  ["stores an invalid value", (self) => void Object.assign(self, { value: Number.NaN })],
])("a probe step that %s leaves no mark on the verdict", async (kind, onDuplicate) => {
  const complaint = vi.spyOn(console, "assert");
  onTestFinished(() => complaint.mockRestore());
  let probes = 0;
  const model = storeWith((self, message, context) => {
    if (!self.isCleared) return assign(self);
    probes++;
    return onDuplicate(self, message, context);
  });
  const outcomeOf = async (strategy: string) => {
    const { verdict, warnings, hasStoppedTrials = false } = await simulate(model, { seed: 1, strategy, runs: 10 });
    expect(hasStoppedTrials).toBe(kind === "never returns" && strategy === "guided");
    const runner = new RandomRunner(model, { seed: 1, strategy });
    for (let run = 0; run < 10; run++) runner.play(run);
    return { verdict, warnings, bounds: runner.checked.walk.system.reported?.() };
  };
  const withoutTrials = await outcomeOf("uniform");
  expect(probes).toBe(0);
  expect(await outcomeOf("guided")).toEqual(withoutTrials);
  expect(probes).toBeGreaterThan(0);
  expect(complaint).not.toHaveBeenCalled();
});

test("one timeout of a probe, as after a pause of the machine, changes no answer", () => {
  let isPaused = false;
  const { run, hasForgotten } = afterClearing((self) => {
    const hangs = isPaused;
    isPaused = false;
    while (hangs) self.value++;
    assign(self);
  });
  isPaused = true;
  expect([hasForgotten(), isPaused, run.walk.hasStoppedProbes]).toEqual([true, false, false]);
});

test("mutation testing does not see probe steps", async () => {
  const cleared: boolean[] = [];
  const model = watchModel(storeWith(assign) as Checkable, {
    after({ values, answer }) {
      if (JSON.stringify(answer).includes('"deliver"')) cleared.push((values[0] as Store).isCleared);
    },
  });
  await simulate(model, { seed: 1, strategy: "guided", runs: 10 });
  expect(new Set(cleared)).toEqual(new Set([false]));
});

test("a campaign with forgetting steps takes the same steps, whatever is memoised", () => {
  const model = vrDisklessRecovery.configured("natural", { bug: false }) as Checkable;
  const begin = vi.spyOn(GuidedFocus.prototype, "begin");
  onTestFinished(() => begin.mockRestore());
  const [kept, discarded] = [undefined, 100_000].map((maxBytes) => {
    const states: number[] = [];
    const watch = ({ fingerprint }: { fingerprint: number }) => void states.push(fingerprint);
    const runner = new RandomRunner(model, { seed: 1, strategy: "guided", audit: "none", maxBytes, watch });
    for (let run = ROUND_LENGTH; states.length < 8000; run++) expect(() => runner.play(run)).not.toThrow();
    return states.join();
  });
  expect(begin).toHaveBeenCalled();
  expect(discarded === kept).toBe(true);
});
