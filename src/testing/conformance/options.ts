/** Validates the arguments of `conforms`. A test runs without type checking, so a misspelt option would weaken it. */

import { createDefinitionError, createParameterError } from "../../errors.ts";
import { requireFixed } from "../../modelling/define/instances.ts";
import { type Checkable, isModel, isSystem, requireCheckable } from "../../modelling/define/model.ts";
import { requireKind } from "../../modelling/values/value.ts";
import { requireSeed } from "../../random/walk/random.ts";
import { type FieldKindTable, requireFields, requireNamedModel } from "../arguments.ts";
import type { ConformanceOptions, Implementation } from "./implementation.ts";

const ROLE_FIELDS: FieldKindTable = { role: "a string", view: "a function" };
const IN_PROCESS_FIELDS: FieldKindTable = { ...ROLE_FIELDS, create: "a function" };
const PROCESS_FIELDS: FieldKindTable = { ...ROLE_FIELDS, command: "a list", cwd: "a string", env: "an object" };
const OPTIONS: FieldKindTable = {
  runs: "a number",
  seed: "a number",
  depth: "a number",
  time: "a number",
  stepTimeout: "a number",
  trace: "a string",
  signal: "a value",
};

export function toConformanceModel(subject: unknown): Checkable {
  if (isModel(subject)) return subject();
  if (isSystem(subject)) return { name: "system", parameters: {}, system: subject, properties: [] };
  requireCheckable("conforms", subject as Checkable);
  requireFixed("conforms", subject as Checkable);
  return requireNamedModel("conforms", subject as Checkable);
}

export function requireImplementation(implementation: Implementation): void {
  const label = "the implementation";
  requireKind(label, implementation, "an object");
  requireKind(`${label}: role`, implementation.role, "a string");
  if (!("command" in implementation)) {
    requireFields(label, implementation, IN_PROCESS_FIELDS);
    requireKind(`${label}: create`, implementation.create, "a function");
    return;
  }
  requireKind(`${label}: command`, implementation.command, "a list");
  requireFields(label, implementation, PROCESS_FIELDS);
  if (
    implementation.command.length === 0 ||
    !implementation.command.every((word) => typeof word === "string" && word !== "")
  )
    throw createDefinitionError(`${label}: command must be an executable and its arguments, as strings`);
}

export function requireOptions(options: ConformanceOptions): void {
  const label = "the options argument of conforms";
  requireKind(label, options, "an object");
  requireFields(label, options, OPTIONS);
  const { runs = 1, seed = 1, time = 1, stepTimeout = 1 } = options;
  requireSeed(seed);
  if (!Number.isInteger(runs) || runs < 1) throw createParameterError("`runs` must be a positive integer");
  if (!(time > 0 && Number.isFinite(time) && stepTimeout > 0))
    throw createParameterError("`time` and `stepTimeout` must be positive numbers of seconds");
  const runOption = (["runs", "seed", "depth", "time"] as const).find((name) => options[name] !== undefined);
  if (options.trace !== undefined && runOption !== undefined)
    throw createParameterError(`\`trace\` is the only run, so \`${runOption}\` cannot be given with it`);
}
