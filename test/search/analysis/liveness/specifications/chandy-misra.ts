/**
 * The Chandy-Misra dining philosophers, ported from DiningPhilosophersPCal.tla by Jeff Hemphill. Eating makes a fork
 * dirty, a dirty fork is cleaned and passed to the neighbour, and a philosopher with two clean forks can eat.
 */
import { always, alwaysEventually, transitionSystem, violation } from "synod";

interface Fork {
  readonly holder: number;
  readonly isClean: boolean;
}

interface Philosopher {
  readonly does: "wait" | "eat" | "think";
  readonly isHungry: boolean;
}

interface Table {
  readonly forks: readonly Fork[];
  readonly people: readonly Philosopher[];
}

export function chandyMisra(count: number) {
  const all = Array.from({ length: count }, (_, person) => person);
  const next = (person: number) => (person + 1) % count;
  const before = (person: number) => (person + count - 1) % count;

  /** Passes the first dirty fork to the neighbour who shares it. */
  const handedOver = (forks: readonly Fork[], person: number) => {
    const isDirty = (fork: number) => forks[fork]?.holder === person && !forks[fork]?.isClean;
    if (isDirty(person)) return forks.with(person, { holder: before(person), isClean: true });
    return isDirty(next(person)) ? forks.with(next(person), { holder: next(person), isClean: true }) : forks;
  };
  const wait = ({ forks, people }: Table, person: number): Table => {
    const after = handedOver(forks, person);
    const canEat = [person, next(person)].every((fork) => after[fork]?.holder === person && after[fork]?.isClean);
    const isHungry = people[person]?.isHungry ?? false;
    const does = isHungry ? (canEat ? "eat" : "wait") : "think";
    return { forks: after, people: people.with(person, { does, isHungry }) };
  };
  const eat = ({ forks, people }: Table, person: number): Table => ({
    forks: forks.map((fork, at) => (at === person || at === next(person) ? { ...fork, isClean: false } : fork)),
    people: people.with(person, { does: "wait", isHungry: false }),
  });
  const think = ({ forks, people }: Table, person: number): Table => ({
    forks,
    people: people.with(person, { does: "wait", isHungry: true }),
  });

  const system = transitionSystem<Table>({
    initial: {
      // Each fork starts dirty, held by the lower-numbered of its two philosophers.
      forks: all.map((fork) => ({ holder: fork === 1 ? 0 : fork, isClean: false })),
      people: all.map(() => ({ does: "wait", isHungry: true })),
    },
    actions: all.map((person) => ({
      name: "go on",
      args: { person },
      reads: ["forks", "people"] as const,
      next: (table: Table) => ({ wait, eat, think })[table.people[person]?.does ?? "wait"](table, person),
    })),
  });
  const properties = [
    always<Table>("neighbours-do-not-eat-together", ({ people }) =>
      all.some((person) => people[person]?.does === "eat" && people[next(person)]?.does === "eat")
        ? violation("two neighbours eat")
        : undefined,
    ),
    ...all.map((person) => alwaysEventually<Table>(`${person}-has-eaten`, ({ people }) => !people[person]?.isHungry)),
  ];
  return { name: "chandy-misra", parameters: {}, system, properties };
}
