/**
 * Detects changes to the memory that a module sets up when it is imported. Each replay has its own copy of that memory,
 * so a flow would never see another flow's writes to it, although it would in Node.js.
 */
import type { Node } from "@babel/types";
import { isInPackage, type Mapped, packageOf, placeText } from "../replay/stack.ts";
import { type Cell, hasChanged, MAX_OBJECTS, opaqueKindOf, Snapshot } from "./snapshot.ts";

/** The name of a variable, and where it is declared. A variable of a package has no place. */
export interface Origin {
  readonly name: string;
  readonly place: string;
  readonly packageName?: string | undefined;
}

/** A variable that exists before any flow does. */
export type Variable = readonly [origin: Origin, read: () => unknown];

/** Returns the origin of a name in a bundle, or undefined if the bundler added it. */
export function originOf(name: string, { loc }: Node, mapped: Mapped): Origin | undefined {
  const source = loc && mapped.sourceOf(loc.start.line, loc.start.column + 1);
  if (!source) return undefined;
  if (isInPackage(source.file)) return { name, place: "", packageName: packageOf(source.file) };
  return { name, place: placeText(source) };
}

/** The package name of memory that all packages use. */
export const ANY_PACKAGE = "*";

/** Names a variable in a warning. */
export function variableText({ name, place, packageName }: Origin): string {
  if (packageName === undefined) return `${name} (${place})`;
  return packageName === ANY_PACKAGE ? `what packages keep in ${name}` : `the package ${packageName}`;
}

export interface Change extends Origin {
  /**
   * Whether the application itself changed its data. Any other change may be an internal cache, or lazy
   * initialization.
   */
  readonly isOwn: boolean;
}

/** The names that the bundler or the probes make up, which mean little to the user. */
const GENERATED = /^(?:import_|require_|this$|(?:exports|module)\d*$)|_(?:default|exports)$/;

export class Variables {
  /** The objects to which the application's own code has assigned since the import. */
  readonly written = new Set<unknown>();
  private readonly variables: Variable[] = [];
  private readonly privateFields = new Map<object, (() => unknown[])[]>();
  private readonly isPreferred: (origin: Origin) => boolean;
  private readonly isExcluded: (object: object) => boolean;
  private snapshot: Snapshot<Variable> | undefined;
  private changedEarlier: Change[] = [];

  /** An object is attributed to the first variable that reaches it. `isPreferred` selects those that come first. */
  constructor(isPreferred: (origin: Origin) => boolean, isExcluded: (object: object) => boolean) {
    this.isPreferred = isPreferred;
    this.isExcluded = isExcluded;
  }

  add(variables: readonly Variable[]): void {
    for (const variable of variables) this.variables.push(variable);
  }

  addPrivateFields(owner: object, read: () => unknown[]): void {
    this.privateFields.set(owner, [...(this.privateFields.get(owner) ?? []), read]);
  }

  /** Runs an import, and then takes a snapshot. A flow may import further modules. */
  importing<T>(run: () => T): T {
    const earlier = this.changed(true);
    try {
      return run();
    } finally {
      // The bundler declares the variables of a module before it is imported, so their first value is no change.
      const byImport = this.cells(true).filter(
        (cell) => (cell.object || cell.before[0] !== undefined) && hasChanged(cell),
      );
      this.changedEarlier = [...earlier, ...byImport.map(({ owner: [origin] }) => ({ ...origin, isOwn: false }))];
      this.snapshot = this.recorded();
    }
  }

  private recorded(): Snapshot<Variable> {
    const rankOf = ([origin]: Variable) => (this.isPreferred(origin) ? 0 : GENERATED.test(origin.name) ? 2 : 1);
    const sorted = this.variables.toSorted((one, other) => rankOf(one) - rankOf(other));
    const isOwn = ([{ packageName }]: Variable) => packageName === undefined;
    const privateFieldsOf = (object: object) => this.privateFields.get(object)?.flatMap(readSafely) ?? [];
    return new Snapshot<Variable>(this.isExcluded, privateFieldsOf).record(
      sorted.filter(isOwn),
      sorted.filter((each) => !isOwn(each)),
      ([, read]) => readSafely(read),
    );
  }

  private cells(withInternals: boolean): Cell<Variable>[] {
    const { data = [], internals = [] } = this.snapshot?.cells ?? {};
    return withInternals ? [...data, ...internals] : data;
  }

  /** Returns the changes since the import. Internals are many, so they are compared only on request. */
  changed(withInternals: boolean): Change[] {
    const data = new Set(this.cells(false).filter(hasChanged));
    const internals = withInternals ? (this.snapshot?.cells.internals.filter(hasChanged) ?? []) : [];
    const changes = [...data, ...internals].map((cell) => ({
      ...cell.owner[0],
      isOwn: data.has(cell) || this.written.has(cell.object),
    }));
    return [...this.changedEarlier, ...changes];
  }

  /** Describes the memory in which a change would not be noticed. */
  unchecked(): string[] {
    const { oversized = [], owners = [] } = this.snapshot ?? {};
    const gaps = [...oversized].map(([origin]) => `${variableText(origin)} beyond its first ${MAX_OBJECTS} objects`);
    for (const [object, [origin]] of owners) {
      const kind = opaqueKindOf(object);
      if (kind !== undefined) gaps.push(`${kind} in ${variableText(origin)}`);
    }
    return gaps;
  }
}

function readSafely(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    // The enclosing function returned before the variable was initialized.
    return undefined;
  }
}
