/** Finds every combination of results that concurrent clients can get from built-in components. */
import { actorSystem, always, bag, type CheckResult, check } from "synod";
import { defineProcess, load } from "synod/services";
import { textOf } from "./interleavings.ts";
import type * as Flows from "./loaded/clients.ts";

const flows = load<typeof Flows>(new URL("./loaded/clients.ts", import.meta.url));

type Nodes = Readonly<Record<string, readonly object[]>>;
type Code = () => PromiseLike<unknown>;

const clientOf = (code: Code) =>
  defineProcess({
    name: "client",
    initial: (): { result: string | null } => ({ result: null }),
    once: { main: (scope) => flows.storeOutcome(scope, code, textOf) },
  });

/** Wraps every handler, so that the purity audit also covers those that Synod trusts in a user's model. */
function audited(nodes: Nodes): object {
  const mapped = (record: object, change: (value: never) => unknown) =>
    Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value as never)]));
  const wrapped =
    (handler: (...given: unknown[]) => unknown) =>
    (...given: unknown[]) =>
      handler(...given);
  return mapped(nodes, (all: { on: object }[]) => all.map((node) => ({ ...node, on: mapped(node.on, wrapped) })));
}

/** Runs each piece of code once in a client of its own. A component with `durable` may crash once. */
export async function explored(nodes: Nodes, ...codes: readonly Code[]): Promise<CheckResult & { results: string[] }> {
  const canCrash = Object.values(nodes).some((all) => all.some((node) => Reflect.get(node, "durable")));
  const system = actorSystem({
    nodes: { ...audited(nodes), client: codes.map(clientOf) },
    network: bag({ noop: "leave" }),
    faults: { timeout: 0, restart: canCrash ? 1 : 0 },
  });
  const results = new Set<string>();
  const noted = always("noted", (state: ReturnType<typeof system.state>) => {
    const all = state.nodes.client.map(({ result }) => result);
    if (!all.includes(null)) results.add(textOf(all));
    return undefined;
  });
  const checked = await check({ name: "clients", parameters: {}, system, properties: [noted] });
  return { ...checked, results: [...results].sort() };
}

export const resultsOf = async (nodes: Nodes, ...codes: readonly Code[]) => (await explored(nodes, ...codes)).results;
