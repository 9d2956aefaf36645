/**
 * A model that is bad for decision diagrams, because one action reads the whole state. Neighbours swap their tokens,
 * and all of them can pass their tokens on at once. With n places, it has n! states.
 */
import { always, defineModel, integer, transitionSystem, violation } from "synod";

type State = Readonly<Record<string, number>>;

/** Returns the changes that move the token of each place to the place before it. */
const rotate = (places: readonly string[], state: State): State =>
  Object.fromEntries(places.map((place, at) => [place, state[places[(at + 1) % places.length] as string] as number]));

const createRotation = (name: string, places: readonly string[]) => ({
  name,
  reads: places,
  next: (state: State) => rotate(places, state),
});

export default defineModel({
  name: "ring",
  about: "tokens move around a ring",
  parameters: { size: integer({ default: 9, min: 3, max: 11, about: "places in the ring" }) },
  build({ size }) {
    const places = Array.from({ length: size }, (_, at) => `place ${at}`);
    const swaps = places.slice(1).map((_, at) => createRotation(`swap ${at}`, places.slice(at, at + 2)));
    return {
      system: transitionSystem<State>({
        initial: Object.fromEntries(places.map((place, at) => [place, at])),
        actions: [...swaps, createRotation("rotate", places)],
      }),
      properties: [
        always<State>("distinct", (state) =>
          state["place 0"] === state["place 1"] ? violation("a token was copied") : undefined,
        ),
      ],
    };
  },
});
