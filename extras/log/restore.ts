/** Creates the first state of a new log from a backup, or from the folder of a single surviving server. */
import { createHash } from "node:crypto";
import { type Address, type Context, SynodError } from "synod";
import { type HostedSystem, type HostOptions, lastStateIn } from "synod/host";
import type { ServerNode } from "../../models/replicated-log/assembly.ts";
import type { Membered } from "../../models/replicated-log/members.ts";
import { NOOP } from "../../models/replicated-log/messages.ts";
import { type Recovering, recoveryRules } from "../../models/replicated-log/recovery.ts";
import type { Server } from "../../models/replicated-log/server.ts";
import { nameIn } from "./log.ts";

/** Returns what every server of the new log starts with. It depends only on the source, so all of them agree. */
export function restoredFrom(
  path: string,
  system: HostedSystem,
  node: ServerNode,
): NonNullable<HostOptions["restored"]> {
  const { state, node: self, nodes, step, identity } = lastStateIn(system, path);
  if (!recoveryRules.hasRecovered(state as Recovering))
    throw new SynodError("cannotRead", `cannot restore from ${path}: ${self} had lost its disk and not yet recovered`);
  const old = { ...node.initial(0), ...(state as Server), leadership: null };
  executeVotes(old, system.nodeOf(self, nodes), self);
  const fresh = node.initial(0);
  const snapshot = {
    // A server that was not given the source is then behind, and gets the state from the others.
    executed: Math.max(1, old.executed),
    state: { ...(fresh.state as Membered), state: (old.state as Membered).state },
    sessions: new Map(),
  };
  const source = createHash("sha256").update(`${identity} ${self} ${step}`).digest("hex");
  return { state: { ...fresh, snapshot }, identity: source.slice(0, 16) };
}

/**
 * Executes what a server has voted for without learning the decision, up to the first gap. Those commands may have been
 * acknowledged, and a server that has restarted knows all commands since its last snapshot only from its votes.
 */
function executeVotes(server: Server, { on }: ReturnType<HostedSystem["nodeOf"]>, self: Address): void {
  const ignore = () => undefined;
  const context: Context = { self, index: 0, send: ignore, broadcast: ignore, record: ignore, reached: ignore };
  for (;;) {
    const slot = server.executed;
    const value = server.chosen.get(slot) ?? server.votes.get(slot)?.value;
    if (value === undefined) return;
    const decision = { type: "learn", slot, value };
    on.learn?.(server, decision, { ...context, from: self });
    if (server.executed === slot && value !== NOOP)
      throw new SynodError(
        "cannotRead",
        `cannot restore slot ${slot}, which has the unknown command ${nameIn(value.command)}`,
      );
  }
}
