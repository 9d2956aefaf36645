/** Validates an actor system definition, including its nodes, network, fault budgets and observers. */
import { type Fields, validateFields } from "../fields.ts";
import { fairnessOf } from "../liveness.ts";
import { requireKind } from "../value.ts";
import type { ActorSystem, AnyNode, Observers, Roles } from "./actors.ts";
import { FAULTS, type Faults } from "./faults.ts";

const SYSTEM: Fields = {
  required: { network: "an object", nodes: "an object" },
  optional: { faults: "an object", observers: "an object", bounds: "an object" },
  harmless: ["show"],
};

const NODE: Fields = {
  required: { initial: "a function", on: "an object" },
  optional: {
    start: "a function",
    restart: "a function",
    replace: "a function",
    timers: "an object",
    actions: "an object",
    sequential: "an object",
    durable: "a list",
    discriminant: "a string",
    optional: "a list",
    toSelf: "a value",
  },
  harmless: ["name", "hidden", "optional"],
};

const STEP: Fields = { required: { run: "a function" }, optional: { enabled: "a function", fair: "a value" } };

const OBSERVER: Fields = { required: { observe: "a function" }, optional: { initial: "a value", of: "a string" } };

const BUDGET: Fields = {
  required: { times: "a value" },
  optional: { only: "a list", messages: "a list", calls: "a boolean" },
};

/** Returns any warnings, and throws SYN006 if the definition is invalid. */
export function validateActorSystem(definition: ActorSystem<Roles, Observers>): string[] {
  const warnings = validateFields("actor system", definition, SYSTEM);
  const { nodes, network, faults, observers } = definition;
  requireKind("actor system: network.deliverable", network.deliverable, "a function");
  for (const [role, members] of Object.entries(nodes)) {
    requireKind(`nodes.${role}`, members, "a list");
    for (const [index, node] of members.entries())
      if (members.indexOf(node) === index) warnings.push(...validateNode(`${role} ${index}`, node));
  }
  if (Object.values(nodes).every((members) => members.length === 0)) warnings.push("the actor system has no nodes");
  for (const [name, observer] of Object.entries(observers ?? {}))
    warnings.push(...validateFields(`observer ${name}`, observer, OBSERVER));
  return [...warnings, ...validateBudgets(faults ?? {})];
}

function validateNode(address: string, node: AnyNode): string[] {
  const warnings = validateFields(address, node, NODE);
  if (node.toSelf !== undefined && node.toSelf !== "at once")
    requireKind(`${address}: toSelf, unless it is "at once",`, node.toSelf, "a list");
  for (const [name, step] of [node.timers, node.actions].flatMap((steps) => Object.entries(steps ?? {}))) {
    requireKind(`${address}: ${name}.run`, step?.run, "a function");
    warnings.push(...validateFields(`${address}: ${name}`, step, STEP));
    const { fair = true } = step;
    fairnessOf(`${name} of ${node.name}`, fair);
  }
  return warnings;
}

function validateBudgets(faults: Faults): string[] {
  return FAULTS.flatMap((fault) => {
    const budget = faults[fault];
    if (typeof budget !== "object") return [];
    const what = `the ${fault} budget`;
    const warnings = validateFields(what, budget, BUDGET);
    // A timeout budget that applies to no nodes is a legitimate way to disable all timers.
    if (budget.times === 0 || fault === "timeout") return warnings;
    const empty = (["only", "messages"] as const).filter((field) => budget[field]?.length === 0);
    return [...warnings, ...empty.map((field) => `${what} has no effect: \`${field}\` is empty`)];
  });
}
