/**
 * Exports a run as a ShiViz log. Each event has two lines: its description, then the host and its vector clock. ShiViz
 * draws the happens-before order, in which a delivery follows the step that sent the message.
 */

import { printable } from "../../base/printable.ts";
import { callIn, type Event } from "../../define/event.ts";
import type { System } from "../../define/system.ts";
import { describeEvent, distinctNames } from "../../trace/describe.ts";
import type { Replay } from "../../trace/replay.ts";
import { flightsOf } from "../../trace/sent.ts";

/** A vector clock: for each host, the number of its events that are known. */
type Clock = ReadonlyMap<string, number>;

/** The pseudo-host for message loss and duplication. */
const NETWORK = "network";
/** The pseudo-host for a system without nodes. */
const SYSTEM = "system";
const NAME = 60;
const EVENT = 400;
/**
 * ShiViz reads the first line of an uploaded file as the parser expression, and the second as the delimiter between
 * executions. Empty lines select its defaults.
 */
const HEADER = "\n\n";

export function shivizOf({ components, states, steps }: Replay & Pick<System<unknown>, "components">): string {
  const nodes = components.flatMap(({ inboxOf }) => (inboxOf === undefined ? [] : [inboxOf]));
  const names = nodes.length === 0 ? [SYSTEM] : [...nodes, NETWORK];
  const labels = distinctNames(names.map((name) => printable(name, NAME).replace(/[^\p{L}\p{N}._-]/gu, "_")));
  const hosts = new Map(names.map((name, index) => [name, labels[index] ?? name]));
  const clocks = new Map<string, Clock>();
  const lines: string[] = [];
  const happen = (name: string, what: string, received: Clock | undefined): Clock => {
    const host = hosts.get(name) ?? name;
    const clock = new Map(clocks.get(name));
    for (const [other, count] of received ?? []) clock.set(other, Math.max(count, clock.get(other) ?? 0));
    clock.set(host, (clocks.get(name)?.get(host) ?? 0) + 1);
    clocks.set(name, clock);
    lines.push(printable(what, EVENT), `${host} ${JSON.stringify(Object.fromEntries(clock))}`);
    return clock;
  };
  for (const name of names) if (name !== NETWORK) happen(name, "initial state", undefined);
  const initial = new Map(clocks);
  const { copies } = flightsOf(components, { states, steps });
  const clockOfStep: Clock[] = [];
  for (const [index, { event }] of steps.entries()) {
    const copy = copies[index];
    const sentIn = copy?.sentIn ?? 0;
    const call = callIn(event);
    const sent = copy && (sentIn === 0 ? initial.get(copy.from) : clockOfStep[sentIn - 1]);
    const clock = happen(hostOf(event), describeEvent(event), call ? clocks.get(call.from) : sent);
    clockOfStep.push(clock);
    if (call && isAwaited(event) && call.from !== hostOf(event))
      happen(call.from, `${call.message.type} ${event.kind === "deliver" ? "is answered" : "fails"}`, clock);
  }
  return `${HEADER}${lines.join("\n")}\n`;
}

/** Returns whether the caller is still waiting when something happens to its call. */
function isAwaited(event: Event): boolean {
  return event.kind === "lose" ? event.isDisconnected === true : !("isLate" in event);
}

function hostOf(event: Event): string {
  if (event.kind === "action") return SYSTEM;
  return event.kind === "lose" || event.kind === "duplicate" ? NETWORK : event.node;
}
