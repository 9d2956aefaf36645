/** A process that runs one Synod server. It reports the duration of its start, and then answers status requests. */
import { performance } from "node:perf_hooks";
import { libraryOf, storeOf } from "./stores.ts";
import type { Start, SynodStatus } from "./synod.ts";

const { checkout, store, ...options }: Start = JSON.parse(process.argv[2] as string);
const library = await libraryOf(checkout);
const since = performance.now();
const server = library.serve(storeOf(library, store), options);
// Older checkouts read their journal before `serve` returns.
if ("ready" in server) await server.ready;
process.on("SIGTERM", () => server.close().then(() => process.exit()));
process.on("disconnect", () => process.exit());
process.on("message", () => {
  const { leading, executed = 0 } = server.metrics();
  const { promised } = server.state as { readonly promised: number };
  process.send?.({ isLeader: leading === 1, epoch: promised, executed } satisfies SynodStatus);
});
process.send?.(performance.now() - since);
