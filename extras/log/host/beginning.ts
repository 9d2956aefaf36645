/** Decides from a node's journal and options how the node begins, and to which system it belongs. */
import { hash } from "node:crypto";
import { resolve } from "node:path";
import { canonicalText, SynodError, type Value } from "../../internal.ts";
import { assumeFounded, assumeStarted, type Disks, listFirstMembers, nameNewDisk } from "./bootstrap.ts";
import { IDENTIFIED } from "./connection.ts";
import type { FailStop } from "./fail-stop.ts";
import type { HostedNode } from "./hosted-node.ts";
import { type Credentials, Identity, type IdentityOptions, isRestored, newIdentity, RESTORED } from "./identity.ts";
import type { JournalLine } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import { findDisks, identityIn, originIn } from "./replay.ts";
import { addSignature, findOtherName } from "./signature.ts";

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

interface Hooks extends Pick<IdentityOptions, "hasHistory" | "onNews"> {
  readonly failStop: FailStop;
}

/** Returns a digest of a value, which does not depend on the order of its entries. */
export const hashOf = (value: Value): string => hash("sha256", canonicalText(value)).slice(0, 16);

export const restoredOrigin = (source: string): string => `${RESTORED}${hashOf(source)}`;

/** Returns the identity in the journal, a new one, or one that is yet to be learned from the other nodes. */
export function identityAfter(
  lines: readonly JournalLine[],
  kind: Beginning,
  node: HostedNode,
  options: HostOptions,
  { failStop, ...hooks }: Hooks,
): Identity {
  const { self, folder } = options;
  const { nodes } = node;
  const isUpgrade = kind === "restart" && lines.every(({ version = 0 }) => version < IDENTIFIED);
  const startsFrom = kind === "start" ? options.firstState?.(kind).startsFrom : undefined;
  const origin = startsFrom === undefined ? originIn(lines) : hashOf(startsFrom);
  const value = self === nodes[0] && isUpgrade ? newIdentity(origin) : identityIn(lines);
  const isNew = kind === "start" || (value === undefined && isRestored(origin));
  const disks = findDisks(lines) ?? (isNew ? nameNewDisk(self, nodes) : assumeDisks(kind, node, options));
  const signatures = listSignatures(lines, options);
  const onForeign = (theirs: Credentials) => failStop.fail(refusalOf(folder, identity, theirs));
  const identity: Identity = new Identity({ value, origin, nodes, self, disks, signatures, onForeign, ...hooks });
  return identity;
}

/** Returns the record of a replacement, or of a node whose journal is from a release that did not name disks. */
function assumeDisks(kind: Beginning, { nodes, state }: HostedNode, { self, listMembers }: HostOptions): Disks {
  if (kind === "replace") return assumeFounded(self, nodes);
  const started = [self, ...listFirstMembers(nodes), ...(listMembers?.(state as never) ?? [])];
  return { ...assumeStarted(started), isInherited: true };
}

/** Returns the versions that the node has run, including this one. Throws SYN024 if they had another name. */
function listSignatures(lines: readonly JournalLine[], { signature, folder }: HostOptions) {
  if (signature === undefined) return undefined;
  const earlier = lines.findLast(({ signatures }) => signatures !== undefined)?.signatures ?? [];
  // Anything but the name may change from one version to the next.
  const mismatch = findOtherName(signature, earlier);
  if (mismatch !== undefined) throw createRefusal(folder, `belongs to ${mismatch}`);
  return addSignature(earlier, signature);
}

const createRefusal = (folder: string, reason: string, hint = "Check the folder and the list of servers.") =>
  new SynodError("cannotRead", `${folder} ${reason}`, { hint });

/** Returns the error for a node that cannot join the others, given what they present. */
function refusalOf(folder: string, own: Identity, theirs: Credentials): SynodError {
  const { identity, origin } = theirs;
  const mismatch = own.findMismatchWith(theirs);
  if (mismatch !== undefined) return createRefusal(folder, `cannot join: most servers belong to ${mismatch}`);
  if (own.value !== undefined && identity !== undefined)
    return createRefusal(folder, `belongs to the log ${own.value}, but most servers belong to the log ${identity}`);
  if (isRestored(own.origin)) return createRefusal(folder, "was restored from a backup that most servers lack");
  if (isRestored(origin))
    return createRefusal(folder, `was in use without the backup from which the log ${identity} was restored`);
  return createRefusal(
    folder,
    "was created with another initial state than most servers",
    "Delete the folder. Then start the server with their `initial`, or without isFirstStart if their log is in use.",
  );
}
