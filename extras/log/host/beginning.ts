/** Decides from a node's journal and options how the node begins, and to which system it belongs. */
import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { type Address, SynodError } from "../../../src/internal.ts";
import { IDENTIFIED } from "./connection.ts";
import type { HostedNode } from "./hosted-node.ts";
import { Identity } from "./identity.ts";
import type { JournalLine } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import { identityIn } from "./replay.ts";

export const START_MESSAGES = {
  start: () => "starts for the first time",
  restart: () => "restarts",
  replace: (folder: string) =>
    `has no journal in ${resolve(folder)}. ` +
    "If this is the first start of the system, stop all nodes, delete their folders, and set isFirstStart",
};

export type Beginning = keyof typeof START_MESSAGES;

export function beginningAfter(lines: readonly JournalLine[], node: HostedNode, options: HostOptions): Beginning {
  const { self, folder, isFirstStart } = options;
  if (lines.length > 0) return "restart";
  if (isFirstStart) return "start";
  // Only the other nodes know which promises were lost with the disk.
  if (node.definition.replace !== undefined && node.nodes.length > 1) return "replace";
  throw new SynodError("badDefinition", `there is no journal of ${self} in ${folder}`, {
    hint: "At the first start, set `isFirstStart`. A node that lost its disk can only rejoin if it defines `replace`.",
  });
}

interface StartingNode extends Pick<HostOptions, "self" | "folder"> {
  readonly nodes: readonly Address[];
  readonly hasHistory: () => boolean;
}

/** Returns the identity in the journal, a new one, or one that is yet to be learned from the other nodes. */
export function identityAfter(
  lines: readonly JournalLine[],
  kind: Beginning,
  { self, folder, nodes, hasHistory }: StartingNode,
  fail: (failure: SynodError) => void,
): Identity {
  const [founder] = nodes;
  const isUpgrade = kind === "restart" && lines.every(({ version = 0 }) => version < IDENTIFIED);
  const creates = self === founder && (kind === "start" || isUpgrade);
  const value = creates ? randomBytes(8).toString("hex") : identityIn(lines);
  const onForeign = (theirs: string) => {
    const reason = identity.value
      ? `${folder} belongs to the log ${identity.value}, but most servers belong to the log ${theirs}`
      : `${folder} was in use without the backup from which the log ${theirs} was restored`;
    fail(new SynodError("cannotRead", reason, { hint: "Check the folder and the list of servers." }));
  };
  const identity: Identity = new Identity({ value, nodes: nodes.length, founder, onForeign, hasHistory });
  return identity;
}
