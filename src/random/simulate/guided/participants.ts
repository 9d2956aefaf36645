/**
 * Finds the *participants* of a system, whose states guided runs compare with each other to recognise unusual states
 * (ranks.ts). In an actor system they are the nodes. In a transition system they are guessed from the entries of its
 * variables.
 */

import { dedupe, groupBy } from "../../../base/lists.ts";
import type { AnyNodeDefinition } from "../../../modelling/actors/actors.ts";
import { roleOf } from "../../../modelling/define/event.ts";
import { hasNodes, indexLocalComponents, type System } from "../../../modelling/define/system.ts";
import { listAddresses } from "../../walk/interned-event.ts";
import { ARRAY, type InternedValue } from "../../walk/interned-value.ts";
import type { WalkCells } from "../../walk/step.ts";
import { getNodeBit } from "../../walk/value-interner.ts";
import type { RandomWalk } from "../../walk/walk.ts";

export interface GuidedParticipant {
  /** Participants of the same role have comparable states. */
  readonly role: string;
  /** The components that hold its state. */
  readonly components: readonly number[];
  /** Its index within each of those components, or -1 if it owns them entirely. */
  readonly entry: number;
  /** The bit that stands for its address in `InternedValue.mentions`, or 0 if it is not a node. */
  readonly bit: number;
  /** Its durable fields, if a crash can interrupt or undo the writes to them. */
  readonly disk: readonly string[];
}

/** Returns the participants. A node's index among them is its `InternedEvent.actor`. */
export function listParticipants(system: System<unknown>, initial: WalkCells): readonly GuidedParticipant[] {
  const addresses = listAddresses(system);
  if (addresses.length === 0) return inferParticipants(initial as readonly InternedValue[]);
  const locals = indexLocalComponents(system);
  const listDurableFields = (address: string) => {
    const hasDisk = system.components.some(({ owner, internal }) => internal === "disk" && owner === address);
    return hasDisk ? ((system.components[locals.get(address)!]!.definition as AnyNodeDefinition).durable ?? []) : [];
  };
  return addresses.map((address, node) => ({
    role: roleOf(address),
    components: locals.has(address) ? [locals.get(address)!] : [],
    entry: -1,
    bit: getNodeBit(node),
    disk: listDurableFields(address),
  }));
}

/**
 * Returns the components of the history of an actor system: its observers, and its pauses, cut links, unsynced writes
 * and clocks. These describe a state's context (corpora.ts). Without them, a state with an overdue timer would look
 * like one that was reached at a lower cost.
 */
export function listHistoryComponents(system: System<unknown>): number[] {
  if (!hasNodes(system)) return [];
  // The history is what remains without the nodes' states (which have a `definition`), the inboxes and the budgets.
  return system.components.flatMap(({ definition, inboxOf, isBudget }, component) =>
    definition === undefined && inboxOf === undefined && !isBudget ? component : [],
  );
}

export function groupNodesByRole(participants: readonly GuidedParticipant[]): number[][] {
  const nodes = [...participants.keys()].filter((node) => participants[node]!.bit !== 0);
  return groupBy(nodes, (node) => participants[node]!.role);
}

/** More entries than this are unlikely to be processes. */
const MAX_ENTRIES = 16;

/**
 * Guesses the participants of a transition system, which usually has one variable per attribute, with one entry per
 * process. Variables that begin with the same number of entries are taken to describe the same processes. One more
 * participant holds the whole state.
 */
function inferParticipants(initial: readonly InternedValue[]): GuidedParticipant[] {
  // Returns 0 for a variable that does not look like one entry per process, such as an object with mixed fields.
  const countEntries = ({ kind, parts, shape }: InternedValue) => {
    const isUniform = kind === ARRAY || shape === undefined || parts.every((part) => part.kind === parts[0]!.kind);
    return isUniform && parts.length > 1 && parts.length <= MAX_ENTRIES ? parts.length : 0;
  };
  const all = [...initial.keys()];
  const processes = dedupe(initial.map(countEntries)).flatMap((length) => {
    const components = all.filter((component) => countEntries(initial[component]!) === length);
    return Array.from({ length }, (_, entry) => ({ role: `one of ${length}`, components, entry, bit: 0, disk: [] }));
  });
  return [...processes, { role: "the whole", components: all, entry: -1, bit: 0, disk: [] }];
}

/** Returns the part of a component that belongs to a participant. If its entry is gone, that is the whole component. */
export function getShare({ entry }: GuidedParticipant, cells: WalkCells, component: number): InternedValue {
  const whole = cells[component] as InternedValue;
  return entry >= 0 && entry < whole.parts.length ? whole.parts[entry]! : whole;
}

/** Returns the component with the state of the node that took a walk's last step, if that step has changed it. */
export function findChangedLocal(
  { cells, cellsBefore, last }: RandomWalk<unknown>,
  participants: readonly GuidedParticipant[],
) {
  const local = last!.event.kind === "action" ? undefined : participants[last!.actor]?.components[0];
  return local === undefined || cells[local] === cellsBefore[local] ? undefined : local;
}
