/** The nodes that can reach each other for a while. As in a partition, the messages of the others are held back. */
import { groupedBy } from "../../base/grouped.ts";
import { type Address, roleOf } from "../../define/event.ts";
import type { Random } from "../../walk/random.ts";
import { drawGroup, type GroupShape } from "../majority.ts";

export class Quorum {
  /** The nodes of each role, and the size of the largest. */
  readonly roles: readonly (readonly number[])[];
  readonly largest: number;
  private members: readonly boolean[];

  constructor(addresses: readonly Address[]) {
    this.roles = groupedBy([...addresses.keys()], (node) => roleOf(addresses[node]!));
    this.largest = Math.max(...this.roles.map(({ length }) => length));
    this.members = addresses.map(() => true);
  }

  has(node: number): boolean {
    return this.members[node]!;
  }

  draw(random: Random, shape: GroupShape): void {
    this.members = drawGroup(random, this.roles, shape);
  }
}
