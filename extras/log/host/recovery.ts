/** Restores the state of a starting node from its journal, or from a backup. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { type AnyNodeDefinition, SynodError } from "../../internal.ts";
import { restoredOrigin } from "./beginning.ts";
import { type HostedNode, JOURNAL_FORMAT } from "./hosted-node.ts";
import { JOURNAL, type Journal, type JournalLine, textOf } from "./journal.ts";
import type { HostOptions } from "./options.ts";
import type { ProgressFile } from "./progress.ts";
import { replay, requireOwn, truncation } from "./replay.ts";

export interface Recovery {
  /** The lines that led to the node's state. */
  readonly lines: readonly JournalLine[];
  /** The text of those that are not in the journal yet. */
  readonly unwritten: readonly string[];
  /** The time in milliseconds that a compaction would have saved. */
  readonly work: number;
}

interface Parts {
  /** The current definition. The node's own changes while it replays the steps of earlier versions. */
  readonly definition: AnyNodeDefinition;
  readonly options: HostOptions;
  readonly node: HostedNode;
  readonly journal: Journal;
}

export function recover(parts: Parts, progress: ProgressFile): Recovery {
  const { options, node, journal } = parts;
  const { folder, self, isFirstStart, restored } = options;
  // Read this first, because another process may still be writing to the folder.
  const synced = progress.read();
  const lines: JournalLine[] = [];
  let since = performance.now();
  // The first line is usually a snapshot, which a compaction would not make any faster to load.
  for (const line of journal.read()) if (lines.push(line) === 1) since = performance.now();
  requireOwn(lines, node, folder);
  if (restored !== undefined && lines.length > 0)
    throw new SynodError("alreadyThere", `cannot restore into ${folder}: it already has a journal`, {
      hint: "Use an empty folder. If this node has been restored already, start it without the option.",
    });
  replayOwn(parts, lines);
  const work = performance.now() - since;
  // A node whose journal is gone altogether rejoins like one that has lost its disk.
  if (node.count < synced && (isFirstStart || existsSync(join(folder, JOURNAL))))
    throw truncation(folder, node.count, synced);
  if (restored === undefined) return { lines, unwritten: [], work };
  const origin = restoredOrigin(restored.identity);
  const snapshot = { n: 1, node: self, version: JOURNAL_FORMAT, nodes: node.nodes, state: restored.state, origin };
  const unwritten = [textOf(snapshot)];
  replayOwn(parts, [snapshot]);
  return { lines: [snapshot], unwritten, work };
}

/** Replays lines of the node's own journal, each with the definition of the version that wrote it. */
export function replayOwn({ definition, options, node }: Parts, lines: readonly JournalLine[]): void {
  const { folder: place, earlierVersions, binding } = options;
  replay(node, lines, { place, definitionOf: (version) => earlierVersions?.[version] ?? definition, binding });
}
