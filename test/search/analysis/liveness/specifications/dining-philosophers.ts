/**
 * The dining philosophers, ported from DiningPhilosophers.tla by Jeff Hemphill and Markus Kuppe. Every second
 * philosopher picks up the forks in the opposite order, which prevents deadlock.
 */
import { alwaysEventually, type Fair, transitionSystem } from "synod";

interface Table {
  /** The forks that each philosopher holds, in the order in which they were picked up. */
  readonly hands: readonly (readonly number[])[];
}

export function diningPhilosophers(people: number, fair: Fair) {
  const all = Array.from({ length: people }, (_, person) => person);
  const forksOf = (person: number) => {
    const forks = [person, (person + 1) % people];
    return person % 2 === 0 ? forks : forks.reverse();
  };
  const system = transitionSystem<Table>({
    initial: { hands: all.map(() => []) },
    actions: all.map((person) => ({
      name: "move",
      args: { person },
      fair,
      reads: ["hands"] as const,
      next({ hands }: Table) {
        const own = hands[person] ?? [];
        const wanted = forksOf(person)[own.length];
        if (wanted === undefined) return { hands: hands.with(person, []) };
        return hands.flat().includes(wanted) ? undefined : { hands: hands.with(person, [...own, wanted]) };
      },
    })),
  });
  const properties = all.map((person) =>
    alwaysEventually<Table>(`${person}-eats`, ({ hands }) => hands[person]?.length === 2),
  );
  return { name: "dining-philosophers", parameters: {}, system, properties };
}
