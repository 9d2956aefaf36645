/** The global object of one instance of a bundle. */
import { currentStack, startsInPackage } from "../replay/stack.ts";
import type { AssignedGlobal } from "./compile.ts";
import { ANY_PACKAGE, type Variable } from "./variables.ts";

/** Returns the object, the scopes that make its properties global variables, and those variables. */
export function globalObjectOf(
  platform: object,
  assigned: readonly AssignedGlobal[],
  place: string,
  onWritten: (object: object) => void,
) {
  const ofApplication = {};
  // Packages keep registries on the global object.
  const ofPackages = {};
  const ownerOf = (key: PropertyKey) =>
    [ofApplication, ofPackages, platform].find((each) => Object.hasOwn(each, key)) ?? globalThis;
  const unassigned = new Set<PropertyKey>();
  const global = new Proxy(ofApplication, {
    set(_, key, value) {
      const isOwn = ownerOf(key) === ofApplication || !startsInPackage(currentStack());
      if (isOwn) onWritten(ofApplication);
      return Reflect.set(isOwn ? ofApplication : ofPackages, key, value);
    },
    get: (_, key) => Reflect.get(ownerOf(key), key),
    has: (_, key) => key in ownerOf(key) && !unassigned.has(key),
  });
  const variables: Variable[] = [];
  // An assignment to a name that no scope has would reach the real global object, which outlives the replay.
  for (const { isSloppy, ...origin } of assigned) {
    const { name } = origin;
    if (Object.hasOwn(ofApplication, name) || !(isSloppy || name in global)) continue;
    if (!(name in global)) unassigned.add(name);
    let value: unknown = Reflect.get(global, name);
    const get = () => value;
    const set = (given: unknown) => {
      value = given;
      unassigned.delete(name);
    };
    Object.defineProperty(ofApplication, name, { get, set, configurable: true });
    variables.push([origin, get]);
  }
  variables.push([{ name: "globalThis", place }, () => ofApplication]);
  variables.push([{ name: "globalThis", place: "", packageName: ANY_PACKAGE }, () => ofPackages]);
  return { global, scopes: [platform, ofPackages, ofApplication] as const, variables };
}
