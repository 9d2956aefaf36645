/**
 * Finds where a violated property is defined in the source, for the explanation of a failure. `alwaysEach` and
 * `stepEach` check each member of a collection, such as each server, so for them it also finds the failing member.
 */

import { basename, join, relative, sep } from "node:path";
import { findByName } from "../base/lists.ts";
import { isProjectFile, listDefiningSites, PACKAGE_ROOT, type Site } from "../base/site.ts";
import type { SourcePlace } from "../job/result/code.ts";
import type { FailureExplanation } from "../job/result/explanation.ts";
import { ALL_MEMBERS, evaluateSpan, type TrackedViews } from "../modelling/define/evaluate.ts";
import type { Checkable } from "../modelling/define/model.ts";
import type { Always, Property, Step } from "../modelling/define/property.ts";
import { listComponentOwners, type System } from "../modelling/define/system.ts";
import { createStepViews, type StateVector } from "../modelling/trace/interpret.ts";
import { isObject } from "../modelling/values/value.ts";

/** Returns the source location of the named property, and the member on which it fails at the end of `states`. */
export function locateProperty<State>(
  { system, properties, definedAt }: Checkable<State>,
  name: string,
  states: readonly StateVector[],
): Pick<FailureExplanation, "place" | "member"> {
  const whole = findByName(properties, name);
  if (whole === undefined) return {};
  const { property = whole, member } = findFailingPart(system, whole, states);
  const sites = [...listDefiningSites(property.definedAt), ...listDefiningSites(definedAt)];
  // A built-in guarantee has a file that explains it. For any other property from a library, the user needs the line of
  // the project that adds it.
  const site = sites.find(({ file }) => whole.role === "guarantee" || isProjectFile(file)) ?? sites[0];
  return { ...(site && { place: toSourcePlace(site) }), ...(member !== undefined && { member }) };
}

function toSourcePlace({ file, line }: Site): SourcePlace {
  const root = [join(process.cwd(), sep), PACKAGE_ROOT].find((folder) => file.startsWith(folder));
  return { file: root === undefined ? basename(file) : relative(root, file).replaceAll(sep, "/"), line };
}

type StateOrStepProperty<State> = Always<State> | Step<State>;

/**
 * Returns the failing part of a property and the failing member, as far as they are known. A property has several parts
 * if properties of the same name were joined into one.
 */
function findFailingPart<State>(system: System<State>, whole: Property<State>, states: readonly StateVector[]) {
  if ((whole.kind !== "always" && whole.kind !== "step") || whole.each === undefined) return {};
  const after = states.at(-1) ?? [];
  const before = whole.kind === "step" ? (states.at(-2) ?? after) : after;
  try {
    const views = createStepViews(system, before, after);
    const parts: readonly StateOrStepProperty<State>[] = whole.parts ?? [whole];
    const property = parts.find((part) => evaluateSpan(part, ALL_MEMBERS, views) !== undefined);
    const index = property && findFailingIndex(property, views);
    if (property === undefined || index === undefined || property.emptyReason) return { property };
    return { property, member: findMemberNode(system, after, (state) => property.each?.at?.(index, state)) ?? index };
  } catch {
    // The run may end in an exception of this property.
    return {};
  }
}

function findFailingIndex<State>(property: StateOrStepProperty<State>, views: TrackedViews<State>): number | undefined {
  const indices = Array.from({ length: property.each?.count(views.before) ?? 0 }, (_, index) => index);
  return indices.find((from) => evaluateSpan(property, { from, to: from + 1 }, views) !== undefined);
}

/** The fields in which a member may have its own address. The last one is the key of an entry. */
const ADDRESS_FIELDS = ["address", "node", "name", "id", "0"];

/**
 * Returns the address of the node that a member stands for: the only node whose state the member's fields read, or else
 * the node that the member names.
 */
function findMemberNode<State>(
  system: System<State>,
  values: StateVector,
  readMember: (state: State) => unknown,
): string | undefined {
  const nodes = listComponentOwners(system);
  const read = new Set<string | undefined>();
  // Read the member from a view of the state that records the node behind each access.
  const member = readMember(
    system.state((component, projection) => {
      read.add(nodes[component]);
      return projection === undefined ? values[component] : projection.of(values[component]);
    }),
  );
  // Finding the member may read any node. Only what its own fields read counts.
  read.clear();
  // Copying the member runs its getters, which adds the nodes that they read to `read`.
  const fields: Readonly<Record<string, unknown>> = isObject(member) || Array.isArray(member) ? { ...member } : {};
  const names = [...(read.size === 1 ? read : []), member, ...ADDRESS_FIELDS.map((name) => fields[name])];
  return names.find((name): name is string => typeof name === "string" && nodes.includes(name));
}
