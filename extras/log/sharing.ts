/**
 * Records which places of the state hold the same object, because JSON does not. The record is plain data that is
 * stored with the state, so it reaches snapshots, backups and other servers. It is a tree of labels with the shape of
 * the state, reduced to the paths that lead to shared objects. A command rebuilds only the paths that it replaces.
 */
import { SynodError } from "synod";
import { DEEPEST } from "./values.ts";
import { isContainer, type Labels, mapPlaces, type View, type Views } from "./views.ts";

export interface Sharing {
  readonly labels?: Labels;
  /** The number of labels assigned so far. */
  readonly count: number;
}

/** A state with its sharing. One that has never shared an object is stored alone, as in earlier releases. */
export interface Shared {
  readonly state: unknown;
  readonly sharing?: Sharing | undefined;
}

export const TAG = "synod.sharing";

const isTagged = (stored: unknown): stored is { readonly [TAG]: Sharing; readonly state: unknown } =>
  isContainer(stored) && Object.hasOwn(stored, TAG);

export const unpacked = (stored: unknown): Shared =>
  isTagged(stored) ? { state: stored.state, sharing: stored[TAG] } : { state: stored };

export const packed = ({ state, sharing }: Shared): unknown =>
  sharing === undefined && !isTagged(state) ? state : Object.freeze({ [TAG]: sharing ?? { count: 0 }, state });

/** Returns the sharing in a state that a command has built from views and new objects. The state must be plain data. */
export function sharingIn(state: unknown, views: Views, before?: Sharing): Sharing | undefined {
  const { repeated, enclosing } = repetitionsIn(state, views);
  if (repeated.size === 0 && before?.labels === undefined) return before;
  let count = before?.count ?? 0;
  const done = new Map<object, Labels | undefined>();

  // Everything inside a shared object is labelled too. Otherwise sharing one of its parts later would mean finding all
  // the places of the object.
  function labelsOf(part: unknown, isInsideShared: boolean, depth: number): Labels | undefined {
    if (!isContainer(part)) return undefined;
    const view = views.byProxy.get(part);
    const isShared = isInsideShared || repeated.has(part);
    if (view !== undefined && (view.labels?.id !== undefined || !(isShared || enclosing.has(part)))) return view.labels;
    if (done.has(part)) return done.get(part);
    // Only a state from an earlier release can be this deep. A stack overflow would not be the same on every server.
    if (depth === DEEPEST) throw new SynodError("notAValue", `the state is nested more than ${DEEPEST} levels deep`);
    let labels: { id?: number; [place: `.${string}`]: Labels } | undefined = isShared ? { id: count++ } : undefined;
    mapPlaces(part, (item, place) => {
      const inner = labelsOf(item, isShared, depth + 1);
      if (inner === undefined) return;
      labels ??= {};
      labels[`.${place}`] = inner;
    });
    done.set(part, labels);
    return labels;
  }

  const labels = labelsOf(state, false, 0);
  return labels === undefined ? { count } : { labels, count };
}

/** Returns the objects that occur more than once, and the views that enclose one of them. */
function repetitionsIn(state: unknown, { byProxy }: Views) {
  const placed = new Set<object>();
  const repeated = new Set<object>();
  const enclosing = new Set<object>();
  const placedViews: View[] = [];
  const pending = isContainer(state) ? [state] : [];
  for (let part = pending.pop(); part !== undefined; part = pending.pop()) {
    if (placed.has(part)) {
      repeated.add(part);
      continue;
    }
    placed.add(part);
    const view = byProxy.get(part);
    if (view !== undefined) placedViews.push(view);
    else for (const item of partsOf(part)) if (isContainer(item)) pending.push(item);
  }
  // A view also occurs inside every view through which it was reached.
  for (const { proxy, parent } of placedViews) {
    let holder = parent;
    while (holder !== undefined && !placed.has(holder.proxy)) holder = holder.parent;
    if (holder === undefined) continue;
    repeated.add(proxy);
    for (let each = parent; each !== undefined; each = each.parent) enclosing.add(each.proxy);
  }
  return { repeated, enclosing };
}

function partsOf(container: object): Iterable<unknown> {
  if (container instanceof Map) return [...container.keys(), ...container.values()];
  return Array.isArray(container) || container instanceof Set ? container : Object.values(container);
}
