/** Decides from a node's journal and options how the node begins, and to which system it belongs. */
import { hash } from "node:crypto";
import { resolve } from "node:path";
import { type Address, canonicalText, SynodError, type Value } from "../../internal.ts";
import { IDENTIFIED } from "./connection.ts";
import type { HostedNode } from "./hosted-node.ts";
import { type Credentials, Identity, newIdentity, RESTORED } from "./identity.ts";
import type { JournalLine } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import { identityIn, originIn } from "./replay.ts";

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
  /** The value that all nodes must start from, if this one is starting for the first time. */
  readonly startsFrom: Value | undefined;
}

const hashOf = (value: Value) => hash("sha256", canonicalText(value)).slice(0, 16);

export const restoredOrigin = (source: string): string => `${RESTORED}${hashOf(source)}`;

/** Returns the identity in the journal, a new one, or one that is yet to be learned from the other nodes. */
export function identityAfter(
  lines: readonly JournalLine[],
  kind: Beginning,
  { self, folder, nodes, hasHistory, startsFrom }: StartingNode,
  fail: (failure: SynodError) => void,
): Identity {
  const [founder] = nodes;
  const isUpgrade = kind === "restart" && lines.every(({ version = 0 }) => version < IDENTIFIED);
  const creates = self === founder && (kind === "start" || isUpgrade);
  const origin = startsFrom === undefined ? originIn(lines) : hashOf(startsFrom);
  const value = creates ? newIdentity(origin) : identityIn(lines);
  const onForeign = (theirs: Credentials) => fail(refusalOf(folder, identity, theirs));
  const identity: Identity = new Identity({ value, origin, nodes, self, onForeign, hasHistory });
  return identity;
}

/** Returns the error for a node that cannot join the others, given what they present. */
function refusalOf(folder: string, { value, isRestoring }: Identity, { identity, origin }: Credentials): SynodError {
  const refusal = (reason: string, hint = "Check the folder and the list of servers.") =>
    new SynodError("cannotRead", `${folder} ${reason}`, { hint });
  if (value !== undefined && identity !== undefined)
    return refusal(`belongs to the log ${value}, but most servers belong to the log ${identity}`);
  if (isRestoring || value?.startsWith(RESTORED)) return refusal("was restored from a backup that most servers lack");
  if (origin?.startsWith(RESTORED))
    return refusal(`was in use without the backup from which the log ${identity} was restored`);
  return refusal(
    "was created with another initial state than most servers",
    "Delete the folder. Then start the server with their `initial`, or without isFirstStart if their log is in use.",
  );
}
