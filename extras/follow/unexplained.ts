/** Reports the line at which a run gets stuck, and how that line differs from the enabled steps. */
import {
  describeEvent,
  type EnabledTransition,
  listEnabledSteps,
  type System,
  showValue,
  suggestName,
} from "../internal.ts";
import { type Difference, differences, matches } from "./matching.ts";
import type { Unexplained } from "./result.ts";
import { headsOf, type Point, type Position, type Subject } from "./search.ts";

/** Returns the first unmatched line. For merged logs, picks the one most likely to be the cause. */
export function unexplainedAt<State, Line>(subject: Subject<State, Line>, point: Point): Unexplained | undefined {
  const { lines, steps, limits } = subject;
  const { values } = point.trail;
  const heads = headsOf(lines, point);
  if (heads[0] === undefined) return undefined;
  const hasTime = limits.exceeded() === undefined;
  const enabled = lines.at(...heads[0], () => (hasTime ? listEnabledSteps(steps.system, values) : []));
  const compare = (position: Position) => {
    const { event, after } = lines.describe(...position, values).logged ?? {};
    const [nearest = differencesInType(event, enabled)] = enabled
      .filter((step) => matches(event, step.event))
      .map((step) => [...differences(after, steps.stateOf(step.after))])
      .sort((one, other) => one.length - other.length);
    const reason = unknownNodeIn(event, steps.system);
    // A delivery may simply be waiting for a line in another log.
    const rank = nearest.length > 0 || reason !== undefined ? 0 : event !== undefined && "message" in event ? 2 : 1;
    return { place: lines.placeOf(...position), event, nearest, reason, rank };
  };
  const [first, ...others] = heads
    .map((position) => lines.at(...position, () => compare(position)))
    .sort((one, other) => one.rank - other.rank);
  if (first === undefined) return undefined;
  return {
    ...first.place,
    ...(first.event && { event: first.event }),
    differences: first.nearest,
    ...(first.reason && { reason: first.reason }),
    possible: [...new Set(enabled.map(({ event }) => describeEvent(event)))],
    ...(others.length > 0 && { others: others.map(({ place }) => place) }),
  };
}

/** Returns differences that would be invisible in a report because only the types differ, such as "1" and 1. */
function differencesInType(event: object | undefined, enabled: readonly EnabledTransition[]): Difference[] {
  const looksEqual = ({ logged, model }: Difference) => showValue(logged) === showValue(model);
  return enabled.map((step) => [...differences(event, step.event, "event")]).find((all) => all.every(looksEqual)) ?? [];
}

/** Returns a message if an event refers to a node that does not exist in the model. */
function unknownNodeIn(event: object | undefined, { components }: System<unknown>): string | undefined {
  const { node, from } = (event ?? {}) as Readonly<Record<string, unknown>>;
  const nodes: string[] = components.flatMap(({ inboxOf }) => inboxOf ?? []);
  const unknown = [node, from].find((name) => name !== undefined && !nodes.includes(name as string));
  if (unknown === undefined) return undefined;
  const name = showValue(unknown);
  return `the model has no node ${name}. ${suggestName(name, nodes)}`;
}
