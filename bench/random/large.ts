/** The sizes of the replicated log at which random runs are measured. No search can finish there. */
export const LARGE = { servers: 5, clients: 3, requests: 3, timeouts: 6, restarts: 2, losses: 2, duplications: 2 };

/** Returns the CPU time that this process has used, in seconds. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
