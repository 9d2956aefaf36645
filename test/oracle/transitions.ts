/**
 * A reference interpreter for transition systems, written from the doc comments in
 * src/modelling/define/transition-system.ts. Guarded actions apply to whole states, and states outside the constraints
 * have no successors.
 */

import type { Change, TransitionSystem } from "synod";
import type { BlindUpdate } from "../../src/modelling/define/transition-system.ts";
import type { Happening } from "./actors.ts";
import type { Machine } from "./explorer.ts";
import { textOf, textOnce } from "./texts.ts";

type State = Readonly<Record<string, unknown>>;

interface Transitions extends Machine<State, State> {
  happenings(state: State): Happening<State>[];
}

export function transitions({ initial, actions, constraints = [] }: TransitionSystem<State>): Transitions {
  const part = (state: State, names: readonly string[]) => Object.fromEntries(names.map((each) => [each, state[each]]));
  const happenings = (state: State) => {
    const bounds = constraints.filter(({ reads, holds }) => !holds(part(state, reads))).map(({ name }) => name);
    return actions.flatMap(({ name, args = {}, reads, next, fair = true }) =>
      [next(part(state, reads)) ?? []].flat().map((change): Happening<State> & { readonly action: string } => {
        const event = { kind: "action", action: name, args } as const;
        const about = { action: name, deed: `${name} ${textOf(args)}`, event, fair, bounds: bounds.slice(0, 1) };
        return bounds.length > 0 ? about : { ...about, to: changed(state, change) };
      }),
    );
  };
  return {
    initial: [initial].flat(),
    happenings,
    isCutOff: (state) => happenings(state).some(({ to }) => to === undefined),
    steps: (state) => happenings(state).flatMap(({ to, ...each }) => (to === undefined ? [] : [{ ...each, to }])),
    textOf: (state) => Object.values(state).map(textOnce).join(),
    view: (state, note) =>
      new Proxy(state, {
        get: (_, name) => {
          note((other) => textOnce(other[name as string]));
          return state[name as string];
        },
      }),
  };
}

function changed(state: State, change: Change<State>): State {
  const changes = Object.entries(change).map(([name, value]) => [
    name,
    isUpdate(value) ? value.apply(state[name]) : value,
  ]);
  return { ...state, ...Object.fromEntries(changes) };
}

function isUpdate(value: unknown): value is BlindUpdate<unknown> {
  return typeof value === "object" && value !== null && "blind" in value;
}
