/** Checks the ports of TLA+ specifications. */
import { type Checkable, type CheckOptions, check } from "synod";
import { ewd840, type RingOptions } from "./specifications/ewd840.ts";

export async function found<State>(model: Checkable<State>, options: CheckOptions = {}) {
  const { distinct, properties } = await check(model, options);
  const named = (wanted: string) => properties.flatMap(({ name, status }) => (status === wanted ? [name] : []));
  return { distinct, broken: named("violated"), unknown: named("unknown") };
}

export const ring = (nodes: number, more: Partial<RingOptions> = {}) =>
  ewd840({ nodes, hasMessages: true, fair: "the token", ...more });
