/**
 * Handles actions that are never enabled. Such an action makes a check vacuous, since a part of the model was not
 * tested, unless the model declares it `idle`. This file matches those declarations, and explains the other cases.
 */

import type { AnyNodeDefinition } from "../../modelling/actors/actors.ts";
import { type Address, roleOf } from "../../modelling/define/event.ts";
import type { StoppedTimer, System } from "../../modelling/define/system.ts";
import type { Inconclusive } from "../../verdict/result.ts";

/**
 * Returns whether an action is declared idle. An action may end in its kind, in parentheses. The declaration `server:
 * vote` matches all kinds.
 */
export function isIdle(action: string, idle: readonly string[]): boolean {
  return idle.includes(action) || idle.includes(action.replace(/ \(\w+\)$/, ""));
}

/** Returns the roles whose nodes lose nothing in a crash, and have no handler for it. */
export function listDurableRoles({ components, initial }: System<unknown>): string[] {
  const nodes = components.flatMap(({ name, definition }, at) => {
    if (definition === undefined) return [];
    const {
      durable = [],
      restart,
      unsynced,
    } = definition as Pick<AnyNodeDefinition, "durable" | "restart" | "unsynced">;
    const keepsAll = Object.keys(Object(initial[0]?.[at])).every((field) => durable.includes(field));
    return { role: roleOf(name as Address), isDurable: keepsAll && (restart ?? unsynced) === undefined };
  });
  const roles = new Set(nodes.map(({ role }) => role));
  return [...roles].filter((role) => nodes.every((node) => node.role !== role || node.isDurable));
}

/**
 * Describes a vacuous result, given the unreached witnesses and the actions that were never enabled. It adds likely
 * causes. `stoppedTimers` is called only if there is such an action.
 */
export function describeVacuity(
  witnesses: readonly string[],
  actions: readonly string[],
  stoppedTimers: () => readonly StoppedTimer[] = () => [],
  durableRoles: readonly string[] = [],
): Extract<Inconclusive, { readonly kind: "vacuous" }> {
  const timers = actions.length === 0 ? [] : stoppedTimers();
  const stopped = actions.flatMap((name) => {
    // The nodes of a role share the names of their timers.
    const alike = timers.filter((timer) => timer.name === name);
    return alike.length === 0 ? [] : [{ name, isTurnedOff: alike.every(({ isTurnedOff }) => isTurnedOff) }];
  });
  const durable = durableRoles.filter((role) => actions.includes(`${role}: restart`));
  // Suggest more timeouts only if some action could gain from them. The restart of a durable role cannot.
  const isOutOfTimeouts = durable.length < actions.length && timers.some(({ isTurnedOff }) => !isTurnedOff);
  return {
    kind: "vacuous",
    witnesses,
    actions,
    ...(stopped.length > 0 && { stoppedTimers: stopped }),
    ...(isOutOfTimeouts && { isOutOfTimeouts }),
    ...(durable.length > 0 && { durableRoles: durable }),
  };
}
