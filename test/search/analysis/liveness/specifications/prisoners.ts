/**
 * The prisoners puzzle, ported from Prisoners.tla by Leslie Lamport. Prisoners enter a room with two switches one at a
 * time and must determine when all have visited it. One prisoner is the counter, and each of the others flips the first
 * switch up twice.
 */
import { always, eventually, transitionSystem, violation } from "synod";

interface Prison {
  readonly isUp: boolean;
  readonly other: boolean;
  /** How many times each prisoner other than the counter has flipped the switch up. */
  readonly signals: readonly number[];
  readonly count: number;
}

/** `enough` is the count at which the counter declares that all have visited. It defaults to the correct value. */
export function prisoners(people: number, enough = 2 * (people - 1)) {
  const others = Array.from({ length: people - 1 }, (_, person) => person);
  const isOver = ({ count }: Prison) => count >= enough;
  const system = transitionSystem<Prison>({
    initial: [false, true].flatMap((isUp) =>
      [false, true].map((other) => ({ isUp, other, signals: others.map(() => 0), count: 0 })),
    ),
    actions: [
      {
        name: "count",
        reads: ["isUp", "other", "count"],
        next: ({ isUp, other, count }) => (isUp ? { isUp: false, count: count + 1 } : { other: !other }),
      },
      ...others.map((person) => ({
        name: "signal",
        args: { person },
        reads: ["isUp", "other", "signals"] as const,
        next({ isUp, other, signals }: Prison) {
          const before = signals[person] ?? 0;
          return isUp || before === 2 ? { other: !other } : { isUp: true, signals: signals.with(person, before + 1) };
        },
      })),
    ],
  });
  const properties = [
    always<Prison>("all-have-been-there", (prison) =>
      isOver(prison) && prison.signals.includes(0) ? violation("one has never been in the room") : undefined,
    ),
    eventually<Prison>("they-go-free", isOver),
  ];
  return { name: "prisoners", parameters: {}, system, properties };
}
