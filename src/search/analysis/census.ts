/**
 * Takes a *census* of a search or of random runs: it records which fields of the state have existed, had members or
 * changed. Each such observation is a coverage fact (`FACTS` in modelling/define/tentative-warnings.ts).
 *
 * A warning such as "this field is always empty" is tentative, because another configuration of the model may fill the
 * field. A fact from that configuration then cancels the warning. The census cannot know the warnings of other
 * configurations, so it records every field. It looks at every value, and not at a sample, because the interesting
 * states are often rare.
 */

import { listNames } from "../../base/lists.ts";
import { isLoadedFromProject } from "../../base/site.ts";
import { hasNoMembers, type PropertyTally } from "../../modelling/define/evaluate.ts";
import { roleOf } from "../../modelling/define/event.ts";
import type { Inbox } from "../../modelling/define/network.ts";
import {
  type EvaluableProperty,
  getViewedProperty,
  isEvaluable,
  type Property,
  type ViewedProperty,
} from "../../modelling/define/property.ts";
import type { ReadComponent, SeenValuesLookup, System } from "../../modelling/define/system.ts";
import { FACTS, type SeenFacts } from "../../modelling/define/tentative-warnings.ts";
import { tryUserCode } from "../../modelling/values/purity/call.ts";
import { sameValue, type Value } from "../../modelling/values/value.ts";
import { EACH, type FieldPath, formatFieldPath } from "./field-paths.ts";

/** The limits on the keys of an object, on the length of a path, on all paths, and on the parts of one value. */
const LIMITS = { keys: 256, depth: 10, paths: 5000, parts: 50_000 };

/** The state of one traversal of a value. It needs limits, since a view may be cyclic or share many objects. */
interface Traversal {
  readonly root: FieldTree;
  readonly ancestors: object[];
  partsLeft: number;
}

const isPlain = (value: object): boolean => Object.getPrototypeOf(value) === Object.prototype;

/** A tree of the field paths that some values have had. Like the warnings, it does not enter Maps and Sets. */
class FieldTree {
  private exists = false;
  private isFilled = false;
  private readonly children = new Map<string, FieldTree>();
  /** In the root, the number of paths below it. */
  private paths = 0;
  /** The last object, and the items of the last array, whose paths were all added. Successive states share most. */
  private added: object | undefined;
  private addedItems: readonly unknown[] = [];

  /** Adds the paths of a value. Returns whether one is new, or leads to a collection that had always been empty. */
  add(value: unknown, traversal: Traversal = { root: this, ancestors: [], partsLeft: LIMITS.parts }): boolean {
    if (value === undefined || value === this.added) return false;
    const isNew = !this.exists;
    this.exists = true;
    if (typeof value !== "object" || value === null) return isNew;
    const { ancestors } = traversal;
    if (ancestors.length === LIMITS.depth || ancestors.includes(value)) return isNew;
    if (value instanceof Map || value instanceof Set) return this.markFilled(value.size) || isNew;
    ancestors.push(value);
    const hasNewPart = this.addParts(value, traversal);
    ancestors.pop();
    // A root may be a view whose getters read another state next time.
    if (traversal.partsLeft > 0 && traversal.root !== this) this.added = value;
    return hasNewPart || isNew;
  }

  private addParts(value: object, traversal: Traversal): boolean {
    let isNew = false;
    if (Array.isArray(value)) return this.addItems([...value], traversal);
    // Instances of classes are not entered, except at the root, since a state has a prototype of its own.
    if (traversal.root === this || isPlain(value))
      for (const key in value) isNew = this.addField(key, value, key, traversal) || isNew;
    return isNew;
  }

  private addItems(items: readonly unknown[], traversal: Traversal): boolean {
    const { addedItems } = this;
    let isNew = this.markFilled(items.length);
    for (let at = 0; at < items.length; at++)
      if (items[at] !== addedItems[at]) isNew = this.addField(EACH, items, at, traversal) || isNew;
    if (traversal.partsLeft > 0) this.addedItems = items;
    return isNew;
  }

  private markFilled(size: number): boolean {
    if (this.isFilled || size === 0) return false;
    this.isFilled = true;
    return true;
  }

  /** Adds `holder[key]` to the child `name`, unless a limit is reached. All elements of an array share one child. */
  private addField(name: string, holder: object, key: string | number, traversal: Traversal): boolean {
    const { children } = this;
    if (traversal.partsLeft-- <= 0) return false;
    const known = children.get(name);
    if (known === undefined) {
      if (children.size >= LIMITS.keys) return false;
      if (traversal.root.paths++ >= LIMITS.paths) return false;
    }
    try {
      const child = known ?? children.getOrInsertComputed(name, createTree);
      return child.add((holder as Record<string, unknown>)[key], traversal);
    } catch {
      // The field depends on a component that is not known, or its getter cannot handle this state.
      return false;
    }
  }

  listFacts(path: FieldPath): string[] {
    if (!this.exists) return [];
    const text = formatFieldPath(path);
    const inner = [...this.children].flatMap(([key, child]) => child.listFacts([...path, key]));
    return [FACTS.exists(text), ...(this.isFilled ? [FACTS.filled(text)] : []), ...inner];
  }
}

const createTree = () => new FieldTree();

/** The observations about the values of one component. */
interface ComponentTally {
  readonly name: string;
  readonly initial: Value;
  readonly tree: FieldTree;
  hasChanged: boolean;
  /** Whether each field of the component has ever differed from its initial value. */
  readonly fields: Map<string, boolean>;
}

const identityView = (state: unknown) => state;

function listViews<State>(property: Property<State>): ViewedProperty["view"][] {
  const parts = "parts" in property ? property.parts : undefined;
  return parts?.flatMap(listViews) ?? [getViewedProperty(property)?.view ?? identityView];
}

/** Returns the views of a property, if the user has written or added that property. */
function listUserViews<State>(property: Property<State>): ViewedProperty["view"][] {
  const views = listViews(property).filter((view) => view !== identityView);
  return views.length > 0 && (property.isAdded || isLoadedFromProject(property.definedAt)) ? views : [];
}

export class Census<State> {
  private readonly system: System<State>;
  private readonly names: readonly string[];
  /** The tallies by component index. Inboxes and fault budgets have none. */
  private readonly tallies: readonly (ComponentTally | undefined)[];
  /** For each view, the properties that use it, and the paths that its results have had. */
  private readonly views = new Map<
    ViewedProperty["view"],
    { readonly properties: string[]; readonly tree: FieldTree }
  >();
  /**
   * The views of the user's own properties, which are evaluated in every state. A view may select by values, so it can
   * have a new path even if no component has one. That is too slow to do for all properties.
   */
  private readonly userViews: ReadonlySet<ViewedProperty["view"]>;
  /** The per-member properties that have had no member yet. */
  private readonly emptyProperties: Set<EvaluableProperty<State>>;
  /** The facts that belong to no component and no view. */
  private readonly otherFacts: Set<string>;

  constructor(system: System<State>, properties: readonly Property<State>[]) {
    this.system = system;
    this.names = listNames(properties);
    this.tallies = system.components.map((component, at) => {
      const { name, inboxOf, isBudget, observer } = component;
      const initial = observer === undefined ? system.initial[0]?.[at] : observer.initial;
      const tally = { name, initial, tree: createTree(), hasChanged: false, fields: new Map() };
      return inboxOf !== undefined || isBudget ? undefined : tally;
    });
    for (const property of properties)
      for (const view of listViews(property))
        this.views
          .getOrInsertComputed(view, () => ({ properties: [], tree: createTree() }))
          .properties.push(property.name);
    this.userViews = new Set(properties.flatMap(listUserViews));
    this.emptyProperties = new Set(
      properties.filter(isEvaluable).filter((each) => "each" in each && each.each !== undefined),
    );
    this.otherFacts = new Set(system.handledTypes?.map(FACTS.message));
  }

  /** Returns whether the census tracks the values of a component. */
  watches(component: number): boolean {
    return this.tallies[component] !== undefined;
  }

  /** Records a state of a run. `fresh` lists the components whose values may not have been recorded yet. */
  recordState(read: ReadComponent, fresh: Iterable<number> = this.tallies.keys()): void {
    let isNew = false;
    for (const component of fresh)
      if (this.watches(component)) isNew = this.recordValue(component, read(component)) || isNew;
    if (!isNew && this.userViews.size === 0 && this.emptyProperties.size === 0) return;
    const state = this.system.state(read, "snapshot");
    this.recordViews(state, (view) => isNew || this.userViews.has(view));
    for (const property of this.emptyProperties)
      tryUserCode("a view", () => {
        if (hasNoMembers(property, { before: state, after: state })) return;
        this.emptyProperties.delete(property);
        this.otherFacts.add(FACTS.members(property.name));
      });
  }

  /** Records all values that a search has seen. It may not have whole states, so views get one component at a time. */
  recordValues(listSeenValues: SeenValuesLookup): void {
    // Record an initial state as a whole first. Otherwise the first value of each component would count as new, and
    // each would need its own evaluation of the views.
    const [initial] = this.system.initial;
    if (initial !== undefined)
      this.recordState((at, projection) => (projection ? projection.of(initial[at]) : initial[at]));
    for (const component of this.tallies.keys()) {
      if (!this.watches(component)) continue;
      for (const value of listSeenValues(component)) {
        const isNew = this.recordValue(component, value);
        if (isNew) this.recordViews(this.system.state(createSingleValueReader(component, value)), () => true);
      }
    }
    this.recordMessages(listSeenValues);
  }

  /** Records the types of the messages that have been in an inbox. */
  recordMessages(listSeenValues: SeenValuesLookup): void {
    const types = new Set<string>();
    for (const [component, { inboxOf }] of this.system.components.entries())
      for (const inbox of inboxOf === undefined ? [] : (listSeenValues(component) as readonly Inbox[]))
        for (const { message } of inbox) types.add(message.type);
    this.recordFacts([...types].map(FACTS.message));
  }

  /** Records what the evaluations of a property have shown. */
  recordEvaluations({ property, isEmpty, unchanged, continuations }: PropertyTally<State>): void {
    const { name } = property;
    // A refinement is a step property that maps the state to the variables of a specification.
    const variables = property.kind === "step" ? (property.variables ?? []) : [];
    this.recordFacts(variables.filter((each) => !unchanged.has(each)).map((each) => FACTS.mapped(name, each)));
    if (!isEmpty && this.emptyProperties.delete(property)) this.otherFacts.add(FACTS.members(name));
    // A `recovers` property has *waited* if its goal was false at the start of some fault-free run.
    if (continuations.hasWaited) this.otherFacts.add(FACTS.triggered(name));
  }

  recordFacts(facts: Iterable<string>): void {
    for (const fact of facts) this.otherFacts.add(fact);
  }

  /** The recorded facts, grouped by the properties to which they apply. */
  get seen(): SeenFacts[] {
    const componentFacts = this.tallies.flatMap((tally) => (tally === undefined ? [] : listComponentFacts(tally)));
    return [
      { properties: this.names, facts: [...this.otherFacts, ...componentFacts] },
      ...this.views.values().map(({ properties, tree }) => ({ properties, facts: tree.listFacts([]) })),
    ];
  }

  /**
   * Updates a component's tally with one value. Returns whether the value has a new path, or newly fills a collection.
   */
  private recordValue(component: number, value: Value): boolean {
    const tally = this.tallies[component]!;
    const { initial, fields } = tally;
    tally.hasChanged ||= !sameValue(value, initial);
    if (typeof value === "object" && value !== null && isPlain(value))
      for (const field in value) {
        const hasChanged = fields.get(field);
        const exceedsLimit = hasChanged === undefined && fields.size >= LIMITS.keys;
        if (hasChanged || exceedsLimit) continue;
        fields.set(field, !sameValue(Reflect.get(value, field), Reflect.get(Object(initial), field)));
      }
    return tally.tree.add(value);
  }

  /** An exception only means that this state shows nothing, since the checks report the real ones. */
  private recordViews(state: State, isWanted: (view: ViewedProperty["view"]) => boolean): void {
    for (const [view, { tree }] of this.views) if (isWanted(view)) tryUserCode("a view", () => tree.add(view(state)));
  }
}

function listComponentFacts({ name, hasChanged, fields }: ComponentTally): string[] {
  const fieldFacts = [...fields].flatMap(([field, isChanged]) => [
    FACTS.field(roleOf(name), field),
    ...(isChanged ? [FACTS.changed(name, field)] : []),
  ]);
  return [...(hasChanged ? [FACTS.changed(name)] : []), ...fieldFacts];
}

const UNKNOWN = new Error("the value is not known");

/** Returns a reader that knows the value of one component, and throws for any other. */
function createSingleValueReader(known: number, value: Value): ReadComponent {
  return (component, projection) => {
    if (component !== known) throw UNKNOWN;
    return projection === undefined ? value : projection.of(value);
  };
}
