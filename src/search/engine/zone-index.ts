/**
 * An index of zones, for untimed.ts. It finds the zones that cover (include) a given one, or that it covers, without
 * comparing it with all of them. That matters because a short timer beside a long one gives thousands of states that
 * differ only in their zones, none of which covers another.
 *
 * This is an R-tree over the bounds of the zones. A zone covers another if none of its bounds is lower, so each search
 * is a range query. Zones are placed in lexicographic order, which keeps similar ones together.
 */
import type { ZoneDomain } from "./zones.ts";

/** A node with more children than this is split. */
const MAX_CHILDREN = 16;

/** A visited state with its zone. */
export interface ZoneEntry {
  readonly state: number;
  readonly zone: number;
}

interface ZoneBranch {
  children: ZoneTreeNode[];
  /** The least and the greatest value of each bound below this node. Removals may leave them wider than necessary. */
  readonly low: number[];
  readonly high: number[];
  /** The zone at which this node begins in the lexicographic order. */
  readonly zone: number;
}

type ZoneTreeNode = ZoneBranch | ZoneEntry;

const isBranch = (node: ZoneTreeNode): node is ZoneBranch => "children" in node;

export class ZoneIndex {
  private readonly zones: ZoneDomain;
  /** One tree for each list of clocks, since only zones with the same clocks are comparable. */
  private readonly roots = new Map<number, ZoneBranch>();

  constructor(zones: ZoneDomain) {
    this.zones = zones;
  }

  add(entry: ZoneEntry): void {
    const clocks = this.zones.getClockListId(entry.zone);
    const root = this.roots.getOrInsertComputed(clocks, () => this.createBranch([], entry.zone));
    const halves = this.insert(root, entry, this.zones.readBounds(entry.zone));
    if (halves !== undefined) this.roots.set(clocks, this.createBranch(halves));
  }

  /** Returns the entries whose zones contain the given one. */
  findCovering(zone: number): ZoneEntry[] {
    const bounds = this.zones.readBounds(zone);
    const accepts = (other: number) => this.zones.includes(other, zone);
    return this.search(zone, { mayContain: ({ high }) => isAtMost(bounds, high), accepts });
  }

  /** Returns the entries that have the given zone. */
  findEqual(zone: number): ZoneEntry[] {
    const bounds = this.zones.readBounds(zone);
    const mayContain = ({ low, high }: ZoneBranch) => isAtMost(low, bounds) && isAtMost(bounds, high);
    return this.search(zone, { mayContain, accepts: (other) => other === zone });
  }

  /** Removes and returns the entries whose zones the given one contains. */
  removeCoveredBy(zone: number): ZoneEntry[] {
    const bounds = this.zones.readBounds(zone);
    const accepts = (other: number) => this.zones.includes(zone, other);
    return this.search(zone, { mayContain: ({ low }) => isAtMost(low, bounds), accepts, removes: true });
  }

  /** Returns the entries that a query accepts, among those with the same clocks as `zone`. */
  private search(zone: number, { mayContain, accepts, removes = false }: ZoneQuery): ZoneEntry[] {
    const found: ZoneEntry[] = [];
    const visit = (branch: ZoneBranch) => {
      if (!mayContain(branch)) return;
      const before = found.length;
      for (const child of branch.children)
        if (isBranch(child)) visit(child);
        else if (accepts(child.zone)) found.push(child);
      if (!removes || found.length === before) return;
      // Remove the entries that have just been found below this branch, and any branches that this has emptied.
      branch.children = branch.children.filter((child) =>
        isBranch(child) ? child.children.length > 0 : !found.includes(child, before),
      );
    };
    const root = this.roots.get(this.zones.getClockListId(zone));
    if (root !== undefined) visit(root);
    return found;
  }

  /** Inserts an entry below a node. If that overflows, returns the two nodes that must replace it. */
  private insert(branch: ZoneBranch, entry: ZoneEntry, bounds: ZoneBounds): ZoneBranch[] | undefined {
    const { children } = branch;
    widen(branch, bounds);
    // The last child that begins at or before the entry, or -1 if the entry precedes them all.
    const previous = children.findLastIndex(({ zone }) => !this.zones.precedes(entry.zone, zone));
    const at = Math.max(previous, 0);
    const child = children[at];
    if (child !== undefined && isBranch(child)) {
      const halves = this.insert(child, entry, bounds);
      if (halves !== undefined) children.splice(at, 1, ...halves);
    } else children.splice(previous + 1, 0, entry);
    if (children.length <= MAX_CHILDREN) return undefined;
    return [
      this.createBranch(children.slice(0, MAX_CHILDREN / 2)),
      this.createBranch(children.slice(MAX_CHILDREN / 2)),
    ];
  }

  private createBranch(children: ZoneTreeNode[], zone = children[0]!.zone): ZoneBranch {
    const branch: ZoneBranch = { children, low: [], high: [], zone };
    for (const child of children)
      if (isBranch(child)) widen(branch, child.low, child.high);
      else widen(branch, this.zones.readBounds(child.zone));
    return branch;
  }
}

interface ZoneQuery {
  /** Returns false only if no zone below the node is accepted. */
  mayContain(branch: ZoneBranch): boolean;
  accepts(zone: number): boolean;
  readonly removes?: boolean;
}

type ZoneBounds = readonly number[];

function isAtMost(lower: ZoneBounds, higher: ZoneBounds): boolean {
  for (let at = 0; at < lower.length; at++) if (lower[at]! > higher[at]!) return false;
  return true;
}

/** Extends a branch's range of each bound so that it includes the range from `least` to `greatest`. */
function widen({ low, high }: ZoneBranch, least: ZoneBounds, greatest = least): void {
  for (let at = 0; at < least.length; at++) {
    low[at] = Math.min(low[at] ?? least[at]!, least[at]!);
    high[at] = Math.max(high[at] ?? greatest[at]!, greatest[at]!);
  }
}
