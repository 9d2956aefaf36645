/** Restores a node's state from the lines of its journal. */
import { statSync } from "node:fs";
import { join } from "node:path";
import { type Address, type AnyNodeDefinition, roleOf, SynodError, type Value } from "../../internal.ts";
import type { Disks } from "./bootstrap.ts";
import { digestOf, HostedNode, type HostedSystem, JOURNAL_FORMAT, type Posted } from "./hosted-node.ts";
import { JOURNAL, type JournalLine, JournalReader } from "./journal.ts";
import { ProgressFile } from "./progress.ts";

/** Returns the node that wrote a journal. */
const ownerOf = ([first]: readonly JournalLine[]): Address | undefined => first?.event?.node ?? first?.node;

/** Throws unless the journal in `folder` was written by this node, as one of as many nodes as there are now. */
export function requireOwn(lines: readonly JournalLine[], { identity }: HostedNode, folder: string): void {
  const self = identity.address;
  const owner = ownerOf(lines) ?? self;
  if (lines[0]?.isBackup)
    throw new SynodError("cannotRead", `the journal in ${folder} is a backup, which lacks the node's later promises`, {
      hint: "Restore it into a new log instead.",
    });
  if (owner !== self)
    throw new SynodError("cannotRead", `the journal in ${folder} belongs to ${owner}, not to ${self}`);
  const now = identity.addressesOf(roleOf(self)).length;
  const before = lines[0]?.nodes?.filter((each) => roleOf(each) === roleOf(self)).length ?? now;
  if (before !== now)
    throw new SynodError("badParameter", `${self} started as one of ${before} nodes, and is now one of ${now}`, {
      hint: "The number of nodes cannot change after the first start.",
    });
}

/** Returns the error for a journal that ends before the last step that was synced. */
export const truncation = (folder: string, last: number, synced: number): SynodError =>
  new SynodError("cannotRead", `the journal in ${folder} ends at step ${last}, but step ${synced} was synced`, {
    hint: "Start the node in an empty folder without isFirstStart, so that it rejoins as if it had lost its disk.",
  });

/** Counts the messages that commit a node to something. */
export const bindingIn = (letters: readonly Posted[], types: readonly string[]): number =>
  letters.reduce((count, { type }) => count + Number(types.includes(type)), 0);

interface Replaying {
  readonly place: string;
  readonly definitionOf: (version: number) => AnyNodeDefinition;
  /** See `binding` in `HostOptions`. */
  readonly binding: readonly string[] | undefined;
}

/** Replays the lines after the last snapshot. Throws SYN024 if the node cannot repeat what it did. */
export function replay(node: HostedNode, lines: readonly JournalLine[], { place, definitionOf, binding }: Replaying) {
  const newer = lines.find(({ version = JOURNAL_FORMAT }) => version > JOURNAL_FORMAT);
  if (newer !== undefined)
    throw new SynodError("cannotRead", `the journal in ${place} has a newer format version (${newer.version})`, {
      hint: `This release reads journals up to version ${JOURNAL_FORMAT}. Upgrade to a newer one.`,
    });
  node.count = 0;
  const snapshot = lines.findLastIndex(({ state }) => state !== undefined);
  for (const { n, event, sends, binds, state, version } of lines.slice(Math.max(snapshot, 0))) {
    if (version !== undefined) node.behaveAs(definitionOf(version), version);
    if (state !== undefined) Object.assign(node, { state, count: n });
    if (state !== undefined || event === undefined) continue;
    const letters = node.take(event) ?? [];
    const isSame = binds !== undefined && binding ? bindingIn(letters, binding) === binds : digestOf(letters) === sends;
    if (!isSame)
      throw new SynodError("cannotRead", `event ${n} in the journal of ${event.node} has a different result now`, {
        hint: "The code has changed since the journal was written. Run the old version again and stop it with close().",
      });
  }
  node.behaveAs(definitionOf(JOURNAL_FORMAT), JOURNAL_FORMAT);
}

/** The last state in a journal, with the node that wrote it and the number of the step that led to it. */
export interface LastState {
  readonly state: Value;
  readonly node: Address;
  readonly nodes: readonly Address[];
  readonly step: number;
  readonly identity: string | undefined;
  /** All lines of the journal. */
  readonly lines: readonly JournalLine[];
}

/** Reads a backup, a journal or a node's folder, without changing it. Throws SYN024 if it is missing or damaged. */
export function lastStateIn(system: HostedSystem, path: string): LastState {
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  if (isFolder === undefined) throw new SynodError("cannotRead", `${path} does not exist`);
  const synced = isFolder ? new ProgressFile(path).read() : 0;
  const reader = new JournalReader(isFolder ? join(path, JOURNAL) : path);
  const lines: JournalLine[] = [];
  try {
    for (let line = reader.next(); line !== undefined; line = reader.next()) lines.push(line);
  } finally {
    reader.close();
  }
  const self = ownerOf(lines);
  if (self === undefined) throw new SynodError("cannotRead", `${path} is neither a complete backup nor a journal`);
  const nodes = lines[0]?.nodes ?? [self];
  const definitionOf = (version: number) => system.nodeOf(self, nodes, version);
  const node = new HostedNode(definitionOf(JOURNAL_FORMAT), self, nodes, system.inPlace, system.large);
  replay(node, lines, { place: path, definitionOf, binding: system.binding });
  if (node.count < synced)
    throw new SynodError("cannotRead", truncation(path, node.count, synced).message, {
      hint: `To use what is left, give the path of ${JOURNAL} instead of its folder.`,
    });
  return { state: node.state, node: self, nodes, step: node.count, identity: identityIn(lines), lines };
}

export const identityIn = (lines: readonly JournalLine[]): string | undefined =>
  lines.findLast(({ identity }) => identity !== undefined)?.identity;

export const originIn = (lines: readonly JournalLine[]): string | undefined =>
  lines.findLast(({ origin }) => origin !== undefined)?.origin;

export const findDisks = (lines: readonly JournalLine[]): Disks | undefined =>
  lines.findLast(({ disks }) => disks !== undefined)?.disks;
