/**
 * Runs the `start` handlers of the nodes, which together lead to the initial states. A state is an array with one value
 * for each node, inbox, observer and budget. A `start` handler that calls `choose` yields several initial states.
 */

import type { Event } from "../define/event.ts";
import type { RecordedEvent } from "../define/observer-table.ts";
import type { CutOff, Group, StartChoice } from "../define/system.ts";
import { toExactText } from "../values/entry-order.ts";
import { dedupeByValue, type Value } from "../values/value.ts";
import { createOutcomeLimitError, MAX_OUTCOMES } from "./choice-options.ts";
import { listTakenOptions } from "./environment.ts";
import type { NodeSteps } from "./node-steps.ts";
import { createLifecycleStimulus } from "./reaction.ts";

/**
 * A bound is reported together with the event that it cuts off, and this one stands for a `start` handler. It is
 * treated as fair, since the rest of every run is unknown.
 */
export const START_EVENT: Event = { kind: "timeout", node: "start 0", timer: "start" };

/**
 * Runs the `start` handlers in order, and returns an initial state for each combination of their choices. If they hit
 * bounds or invoke other handlers, there is also a group that has no steps and only reports those bounds and handlers.
 */
export function runStartHandlers(steps: readonly NodeSteps[], before: readonly Value[]) {
  const cutOffs: CutOff[] = [];
  const handlers: string[] = [];
  let states = [{ values: [...before], choices: [] as readonly StartChoice[], events: [] as readonly RecordedEvent[] }];
  for (const each of steps) {
    const { definition, identity, local } = each.node;
    if (definition.start === undefined) continue;
    const responses = each.listStartResponses(
      before[local],
      createLifecycleStimulus(identity.address, definition, "start"),
    );
    if (states.length * responses.length > MAX_OUTCOMES) throw createOutcomeLimitError("the start of the nodes");
    states = states.flatMap((state) =>
      responses.map(({ reaction, updates }, at) => {
        // The last response takes the array over, so that a node without a choice copies nothing.
        const values = at === responses.length - 1 ? state.values : [...state.values];
        values[local] = reaction.local;
        for (const [component, { apply }] of updates) values[component] = apply(values[component]);
        const chose = listTakenOptions(reaction.requests?.choices ?? []);
        const node = identity.address;
        return {
          values,
          choices: chose.length > 0 ? [...state.choices, { node, chose }] : state.choices,
          events: [...state.events, ...reaction.recorded.map((event) => ({ step: 0, node, event }))],
        };
      }),
    );
    for (const response of responses) {
      cutOffs.push(...response.reaction.reached.map((bound) => ({ event: START_EVENT, bound })));
      handlers.push(...each.listInlineHandlers(response));
    }
  }
  const report: Group = {
    name: "start",
    reads: [],
    expand: () => [],
    cutOffs: () => cutOffs,
    alsoEnabled: () => handlers,
  };
  // Different choices may lead to the same state. Keep one of each.
  if (states.length > 1) states = dedupeByValue(states, ({ values }) => toExactText(values));
  return {
    initial: states.map(({ values }) => values),
    choices: states.map(({ choices }) => choices),
    events: states.map(({ events }) => events),
    groups: cutOffs.length + handlers.length === 0 ? [] : [report],
  };
}
