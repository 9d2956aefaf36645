/**
 * Lets a search on `bag()` skip the deliveries of messages that their receiver ignores. Each such message would double
 * the number of states, as it may or may not have arrived yet.
 *
 * A skipped delivery is only a late one, so every run that remains is a real run. Conversely, a real run without its
 * ignored deliveries takes the nodes and observers through the same states, with more messages in flight. That is exact
 * unless a property can tell the difference:
 *
 * - Progress may need a message that a real network has dropped. With such a property, nothing is skipped.
 * - A property may read the messages of a type. That shows only when it runs, usually in the initial state. Those
 *   messages are consumed from then on, and the search begins again if it has already skipped one.
 * - A step property may forbid a step that leaves the nodes as they are. It then reads all inboxes, to find out whether
 *   the step has changed anything (modelling/define/evaluate.ts).
 */
import { concernsProgress } from "../modelling/define/property.ts";
import { type Effect, findSplitting, findWiring, type Group, type System } from "../modelling/define/system.ts";
import { mergeEarlierFindings, type SearchFindings } from "../search/analysis/findings.ts";
import type { ReductionInput } from "../search/engine/reduce/reduction.ts";
import type { CheckContext, TurnReport } from "./context.ts";

/** The types of message that properties have read. It has undefined if one has read all of them. */
type NetworkReads = Set<string | undefined>;

const includesType = (reads: NetworkReads, type: string) => reads.has(type) || reads.has(undefined);

/** Decides which deliveries one search skips. Its engines share this object. */
class SkippedDeliveries {
  private readonly reads: NetworkReads;
  private readonly skippedTypes = new Set<string>();

  constructor(reads: NetworkReads) {
    this.reads = reads;
  }

  /** Whether no property has read a type of which a delivery was skipped. */
  get areExact(): boolean {
    return !this.skippedTypes.values().some((type) => includesType(this.reads, type));
  }

  /** The engines cache steps, so the answer for a type never changes, even once it has proved wrong. */
  private readonly isTaken = ({ event, action }: Effect): boolean => {
    if (action !== null || event.kind !== "deliver") return true;
    const { type } = event.message;
    if (!includesType(this.reads, type)) this.skippedTypes.add(type);
    return !this.skippedTypes.has(type);
  };

  /** Returns a copy of a system without those deliveries. */
  removeFrom<State>(system: System<State>): System<State> {
    const groups = system.groups.map((group): Group => {
      if (!group.reads.some((component) => system.components[component]?.maySkipIgnored)) return group;
      return { ...group, expand: (values, filter) => group.expand(values, filter).filter(this.isTaken) };
    });
    const expands = groups.map(({ expand }) => expand);
    const splitting = findSplitting(system);
    const wiring = findWiring(system);
    return {
      ...system,
      groups,
      ...(splitting && { splitting: { ...splitting, groups: expands } }),
      ...(wiring && { wiring: { ...wiring, groups: expands } }),
      onNetworkRead: (type) => void this.reads.add(type),
      fresh: (...options) => this.removeFrom(system.fresh(...options)),
    };
  }
}

/** Returns a system on whose `bag()` a message stays in flight for as long as its receiver would ignore it. */
export function delayIgnoredMessages<State>(system: System<State>): System<State> {
  return new SkippedDeliveries(new Set()).removeFrom(system);
}

/** Ends a search whose skips have proved wrong. */
class InexactSearch extends Error {}

/** Calls `search` with the system that its exhaustive engines are to explore, and again if that has proved inexact. */
export async function searchSkippingIgnored<State>(
  { system, properties }: ReductionInput<State>,
  context: CheckContext,
  search: (system: System<State>, context: CheckContext) => Promise<SearchFindings>,
): Promise<SearchFindings> {
  const maySkip = system.components.some(({ maySkipIgnored }) => maySkipIgnored) && !properties.some(concernsProgress);
  if (!maySkip) return await search(system, context);
  const reads: NetworkReads = new Set();
  let earlier: SearchFindings | undefined;
  for (;;) {
    const skipped = new SkippedDeliveries(reads);
    const afterTurn = async (turn: TurnReport) => {
      await context.afterTurn?.(turn);
      if (!skipped.areExact && !turn.hasFailure) throw new InexactSearch();
    };
    try {
      const found = await search(skipped.removeFrom(system), { ...context, afterTurn });
      // A violation is real even in an inexact search, so a limit must not lose it.
      earlier = earlier === undefined ? found : mergeEarlierFindings(found, earlier);
      if (skipped.areExact) return earlier;
    } catch (thrown) {
      if (!(thrown instanceof InexactSearch)) throw thrown;
    }
  }
}
