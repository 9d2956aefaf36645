/** Module hooks that report each resolved import. Node runs them in its loader thread. */
import type { InitializeHook, ResolveHook } from "node:module";
import type { MessagePort } from "node:worker_threads";

/** The URLs of the importing module and the imported module. */
export type ResolvedImport = readonly [importer: string | undefined, imported: string];

let port: MessagePort;

export const initialize: InitializeHook<MessagePort> = (given) => {
  port = given;
};

export const resolve: ResolveHook = async (specifier, context, nextResolve) => {
  const { parentURL } = context;
  const resolved = await nextResolve(specifier, context);
  port.postMessage([parentURL, resolved.url] satisfies ResolvedImport);
  return resolved;
};
