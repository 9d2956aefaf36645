/**
 * State that all copies of Synod in a thread share. Vitest transforms a Synod that is linked into a project, while Node
 * loads a second copy for the models that are in a package or a CommonJS file.
 */

/** Returns the state with this name. The first copy to ask for it supplies the initial value. */
export function getSharedState<State extends object>(name: string, initial: State): State {
  const shared = globalThis as Record<symbol, State>;
  const key = Symbol.for(`synod.${name}`);
  shared[key] ??= initial;
  return shared[key];
}
