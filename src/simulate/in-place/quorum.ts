/** The nodes that can reach each other for a while. As in a partition, the messages of the others are held back. */
import { memoised } from "../../base/memo.ts";
import { type Address, roleOf } from "../../define/event.ts";
import type { Random } from "../../walk/random.ts";

export const majorityOf = (nodes: number): number => (nodes >> 1) + 1;

export class Quorum {
  /** The nodes of each role, and the size of the largest. */
  readonly roles: readonly (readonly number[])[];
  readonly largest: number;
  private readonly members: boolean[];

  constructor(addresses: readonly Address[]) {
    this.roles = groupedBy([...addresses.keys()], (node) => roleOf(addresses[node]!));
    this.largest = Math.max(...this.roles.map(({ length }) => length));
    this.members = addresses.map(() => true);
  }

  has(node: number): boolean {
    return this.members[node]!;
  }

  /**
   * Draws new members around a node. `sizeOf` returns how many of a role's nodes belong, which is at least one. The
   * `rival` is the first to be left out.
   */
  draw(random: Random, sizeOf: (nodes: number) => number, centre?: number, rival?: number): void {
    this.members.fill(true);
    for (const nodes of this.roles) {
      const others = nodes.filter((node) => node !== centre && node !== rival);
      let outside = nodes.length - sizeOf(nodes.length);
      if (outside > 0 && rival !== undefined && nodes.includes(rival)) {
        this.members[rival] = false;
        outside--;
      }
      for (; outside > 0; outside--) this.members[random.remove(others)] = false;
    }
  }
}

export function groupedBy<Item>(items: readonly Item[], keyOf: (item: Item) => string): Item[][] {
  const groups = new Map<string, Item[]>();
  for (const item of items) memoised(groups, keyOf(item), () => []).push(item);
  return [...groups.values()];
}
