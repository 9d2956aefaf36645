/** A process that runs one Synod server. It reports that it is ready, and then answers whether it leads. */
import { serve } from "synod/log";
import { storeOf } from "./stores.ts";
import type { Start } from "./synod.ts";

const { store, ...options }: Start = JSON.parse(process.argv[2] as string);
const server = serve(storeOf(store), options);
await server.ready;
process.on("SIGTERM", () => server.close().then(() => process.exit()));
process.on("disconnect", () => process.exit());
process.on("message", () => process.send?.(server.metrics().leading === 1));
process.send?.("ready");
