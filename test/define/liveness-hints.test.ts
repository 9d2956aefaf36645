// The advice that comes with a liveness result must not lead to a pass that hides the bug.
import {
  actorSystem,
  bag,
  check,
  defineNode,
  eventually,
  eventuallyAlways,
  type System,
  transitionSystem,
} from "synod";
import { expect, test } from "vitest";
import { accountOf, gapsIn, inconclusiveText } from "../../src/report/account.ts";

async function messageFor(system: System<unknown>) {
  const properties = [eventually<unknown>("done", () => false)];
  const result = await check({ name: "stuck", parameters: {}, system, properties });
  return result.properties[0]?.counterexample?.evidence.message;
}

const toggle = (self: { isOn: boolean }) => {
  self.isOn = !self.isOn;
};

function withAction(name: string, options: { fair?: false } = {}) {
  const actions = { [name]: { run: toggle, ...options } };
  const node = defineNode({ name: "node", initial: () => ({ isOn: false }), on: {}, actions });
  return actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
}

test("the advice to make an action fair names it, and states the assumption", async () => {
  expect(await messageFor(withAction("retry"))).toContain("guarantees node 0 retry, mark it fair: true, which assumes");
});

test("fairness is not advised against an explicit fair: false", async () => {
  const actions = [{ name: "retry", fair: false, reads: [], next: () => ({ isOn: true }) }];
  expect(await messageFor(transitionSystem({ initial: { isOn: false }, actions }))).toMatch(/never taken: retry$/);
  expect(await messageFor(withAction("retry", { fair: false }))).toMatch(/never taken: node 0 retry$/);
});

test.each(["crash", "dies", "diskFailure", "drop_message"])(
  "fairness is not advised for the fault %s",
  async (name) => {
    expect(await messageFor(withAction(name))).toMatch(new RegExp(`never taken: node 0 ${name}$`));
  },
);

function checkFlapping(upTo: readonly string[]) {
  const node = defineNode<{ isOn: boolean; isSettled: boolean }, never>({
    name: "node",
    initial: () => ({ isOn: true, isSettled: false }),
    on: {},
    timers: { flip: { enabled: ({ isSettled }) => !isSettled, run: toggle } },
    actions: { settle: { run: () => ({ isOn: true, isSettled: true }) } },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 2 } });
  const isOn = ({ nodes }: ReturnType<typeof system.state>) => nodes.node.every((each) => each.isOn);
  return check({ name: "flapping", parameters: {}, system, properties: [eventuallyAlways("stays", isOn, { upTo })] });
}

test("an undecided eventuallyAlways advises removing the bound, and not upTo", async () => {
  const result = await checkFlapping([]);
  for (const text of [inconclusiveText(result), gapsIn(result)[0]?.message]) {
    expect(text).toContain("remove the bound");
    expect(text).not.toContain("upTo");
  }
});

test("an eventuallyAlways that holds up to a bound says what is exempt", async () => {
  const [point] = accountOf(await checkFlapping(["timeout budget"])).points;
  expect(point?.remark).toContain("Runs that reach the bound timeout budget are exempt");
});
