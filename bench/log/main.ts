/**
 * Measures the replicated log beside etcd. See bench/README.md. Each system runs three servers on this machine.
 *
 * The systems are measured in turns. The etcd clients connect directly to the leader and speak gRPC over plain HTTP/2,
 * which takes less CPU time than `@grpc/grpc-js`.
 */
import { main, type Settings } from "../lib/main.ts";
import { killAll } from "./cluster.ts";
import { race, tables } from "./costs.ts";
import { failover } from "./leadership.ts";

process.on("exit", killAll);
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));

const withCleanup = (part: (settings: Settings) => Promise<void>) => async (settings: Settings) => {
  await part(settings);
  await killAll();
};

const parts = { race: withCleanup(race), failover: withCleanup(failover), tables: withCleanup(tables) };
await main(parts, ["row", "runs", "seconds"]);
process.exit();
