/** Bundles a user's modules in memory, for the running version of Node. */
import type { BuildFailure, BuildOptions, Message } from "esbuild";
import { SynodError, summariseError } from "../../errors.ts";
import { loadEsbuild } from "./tools.ts";

export const COMMON_OPTIONS = {
  bundle: true,
  write: false,
  platform: "node",
  target: `node${process.versions.node}`,
  // The bundler renames functions and classes whose names collide, and the code may read those names.
  keepNames: true,
  logLevel: "silent",
} as const satisfies BuildOptions;

type BundleOptions = Omit<BuildOptions, keyof typeof COMMON_OPTIONS>;

/** Describes the first error that the bundler has found in the code. */
type BundleErrorFactory = (first: Message) => SynodError;

/** Runs esbuild, and returns the output files and any requested metafile. A plugin may throw its own SynodError. */
export async function bundle(options: BundleOptions, createError: BundleErrorFactory) {
  const { build } = loadEsbuild();
  try {
    return await build({ ...options, ...COMMON_OPTIONS });
  } catch (failure) {
    throw createBundleError(failure, createError);
  }
}

export function createBundleError(failure: unknown, createError: BundleErrorFactory): SynodError {
  const [first] = (failure as Partial<BuildFailure>).errors ?? [];
  if (first === undefined)
    return new SynodError("noModels", `cannot run esbuild: ${summariseError(failure)}`, { cause: failure });
  return first.detail instanceof SynodError ? first.detail : createError(first);
}
