/** A child process of `synod torture`. It runs one server until the parent disconnects. */
import { setTimeout as wait } from "node:timers/promises";
import { SynodError, summariseError } from "../../internal.ts";
import type { Torturable } from "../host/torturable.ts";
import { torturableIn } from "./command.ts";
import { recordSyncs, writeBack } from "./disk.ts";
import type { Said, Start } from "./servers.ts";

/** How often to check whether the server has recovered, in milliseconds. */
const POLL = 50;

const { file, isRecovering, ...options }: Start = JSON.parse(process.argv[2] as string);
// Ctrl-C is sent to every process in the terminal. Ignore it, because the parent stops its servers itself.
process.on("SIGINT", () => undefined);
process.on("uncaughtException", (thrown) => {
  if (!(thrown instanceof SynodError)) console.error(thrown);
  const isRefusal = (thrown as Partial<SynodError> | undefined)?.kind === "cannotRead";
  process.send?.({ failure: summariseError(thrown), isRefusal } satisfies Said, () => process.exit(1));
});
let hasStarted = false;
recordSyncs(options.folder, (what) => {
  // A server opens its journal last. Until the first line is written, a restart would be treated as a lost disk.
  if (hasStarted || (options.isFirstStart && what === "folder")) return;
  hasStarted = true;
  process.send?.({} satisfies Said);
});
let server: ReturnType<Torturable["serve"]> | undefined;
process.on("disconnect", async () => {
  await server?.close();
  process.exit();
});
const system = await torturableIn(file);
server = system.serve(options);
if (isRecovering) {
  while (!hasStarted || !system.recovery?.isComplete(server)) await wait(POLL);
  // If a power failure undid the recovery after the next loss, two disks would be lost at once. So let the server write
  // its last steps, and sync them.
  await wait(POLL);
  writeBack(options.folder);
  if (process.connected) process.send?.({ hasRecovered: true } satisfies Said);
}
