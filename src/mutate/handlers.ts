/**
 * Decides which edits change the protocol, as opposed to its properties, its configurations or the code that assembles
 * it. A model may be a single file, so the decision rests on when each function ran, and not on file names.
 */
import type { Baseline, Original } from "./original.ts";
import { systemsOf } from "./recording.ts";
import type { Edit } from "./source/mutators.ts";
import {
  around,
  type Branch,
  functionAround,
  isFunction,
  nameIn,
  nameOf,
  type Source,
  within,
} from "./source/syntax.ts";

/** Returns the edits in handlers, in the functions that handlers call, and in lists of durable fields. */
export function protocolEdits(original: Original, baselines: readonly Baseline[]): Map<Source, readonly Edit[]> {
  // The code of a seeded bug runs only in configurations that expect a violation.
  const sound = baselines.filter(({ model }) => model.expect === undefined);
  const handlers = handlersIn(original, sound, baselines);
  const durable = new Set(sound.flatMap(({ model }) => systemsOf(model)).flatMap(durableFieldsOf));
  const files = [...original.edits].map(([source, edits]) => {
    const hasHandlers = [...within(source.root)].some((branch) => handlers.has(branch));
    const isWanted = ({ mutator, branch }: Edit) =>
      mutator === "durable"
        ? listsDurableFields(branch, durable, hasHandlers)
        : [...around(branch)].some((each) => handlers.has(each));
    return [source, edits.filter(isWanted)] as const;
  });
  return new Map(files);
}

function durableFieldsOf({ components }: ReturnType<typeof systemsOf>[number]): readonly string[] {
  return components.flatMap(({ definition }) => (definition as { durable?: readonly string[] })?.durable ?? []);
}

/** The other arrays of names in a node's definition. */
const NOT_DURABLE = ["hidden", "optional", "toSelf"];

function listsDurableFields({ parent: array }: Branch, durable: ReadonlySet<string>, hasHandlers: boolean): boolean {
  if (array === undefined) return false;
  const name = nameOf(array) ?? "";
  if (name === "durable") return true;
  const areDurable = array.children.every(({ node }) => durable.has(nameIn(node) ?? ""));
  return hasHandlers && areDurable && !NOT_DURABLE.includes(name);
}

function handlersIn(original: Original, sound: readonly Baseline[], all: readonly Baseline[]): ReadonlySet<Branch> {
  const hasRun = (branch: Branch, phase: "building" | "steps" | "elsewhere", baselines = sound) =>
    baselines.some((baseline) => baseline[phase].count(original.probeOn(branch)) > 0);
  const functions = [...original.edits.keys()].map(({ root }) => [...within(root)].filter(isFunction));
  const handlers = new Set<Branch>();
  for (const branch of functions.flat()) if (hasRun(branch, "steps") || isDeclaredHandler(branch)) handlers.add(branch);

  // A helper that never ran in a step belongs to the protocol if a handler refers to it by name.
  const isAssembly = (branch: Branch) => [...within(branch)].some((each) => handlers.has(each));
  const isSeeded = (branch: Branch, file: readonly Branch[]) =>
    hasRun(branch, "steps", all) && !file.some((each) => hasRun(each, "steps"));
  const isInProtocolFile = (file: readonly Branch[]) => file.some((branch) => handlers.has(branch));
  const helpers = functions
    .filter(isInProtocolFile)
    .flatMap((file) => file.filter((each) => !isAssembly(each) && !isSeeded(each, file)))
    .filter((each) => !hasRun(each, "elsewhere"));
  // The set grows during iteration, so helpers of helpers are found too.
  for (const handler of handlers) {
    const names = new Set([...within(handler)].map(({ node }) => (node.type === "Identifier" ? node.name : "")));
    for (const helper of helpers) if (names.has(nameOf(helper) ?? "?")) handlers.add(helper);
  }
  return handlers;
}

/** The fields of a node's definition that hold handlers, and those that are handlers. */
const TABLES = ["on", "timers", "actions"];
const HOOKS = ["start", "restart", "replace"];

/** Returns whether a function is written inside a node's definition, in the place of a handler. */
function isDeclaredHandler(branch: Branch): boolean {
  const outer = functionAround(branch);
  const objects = [...around(branch)].filter(
    (each) => each.node.type === "ObjectExpression" && functionAround(each) === outer,
  );
  if (objects.some((object) => TABLES.includes(nameOf(object) ?? "") && isProperty(object))) return true;
  const isDefinition = objects[0]?.children.some(
    ({ node }) => "key" in node && TABLES.includes(nameIn(node.key) ?? ""),
  );
  return isDefinition === true && HOOKS.includes(nameOf(branch) ?? "");
}

const isProperty = ({ parent }: Branch): boolean => parent?.node.type === "ObjectProperty";
