/**
 * Decides which states of guided runs are unusual, saves them, and chooses the one from which the next run continues
 * (campaign.ts). Each state is described by *corpus keys*, which are hashes of some of its features. As in a fuzzer, a
 * state with a new key is unusual. There are three kinds of keys, and each has a corpus (corpus.ts) with its own share
 * of the runs:
 *
 * - `rank`: the rank of a participant in one field (ranks.ts), together with the history;
 * - `disks`: how the disks of two nodes differ in all their fields at once, together with the history;
 * - `message`: the type of a message in a built-in network, alone or with the type of a step that has overtaken it.
 *
 * Here is an example of each kind. In CCF's bug, only a minority holds an entry, which is a rank. In that of
 * HashiCorp's Raft, a node has voted for a peer with a shorter log, which takes two fields of a disk at once. A request
 * for a snapshot and its answer may change no node until the answer arrives, so only the messages show them.
 *
 * The *history* is the part of the state that consists of the observers, pauses, cut links, unsynced writes and clocks.
 * Nearly every step changes the clocks, but without them a stale read after a pause takes longer to find. If a run may
 * continue past a violation, states are kept in *corpus levels* by the number of violated properties.
 */
import { combineHash, hashText } from "../../../base/hash.ts";
import { sum } from "../../../base/numbers.ts";
import { mapValues } from "../../../base/records.ts";
import type { InternedValue } from "../../walk/interned-value.ts";
import type { WalkMailbox } from "../../walk/mailbox.ts";
import type { Random } from "../../walk/random.ts";
import type { WalkCells } from "../../walk/step.ts";
import type { ComparisonCache } from "./comparisons.ts";
import { Corpus } from "./corpus.ts";
import { findChangedLocal, getShare, listHistoryComponents } from "./participants.ts";
import { Ranks } from "./ranks.ts";
import type { GuidedCheckpoint, GuidedRun } from "./run.ts";

/**
 * For each kind of key: its share of the effort, and the factor by which each timeout, fault or action makes a state
 * less attractive. A larger share for messages delays the deepest bugs, such as that of MongoDB.
 */
const KINDS = {
  rank: { share: 3, perCost: 1.15 },
  disks: { share: 5, perCost: 1.5 },
  message: { share: 1, perCost: 1.15 },
} as const;
type CorpusKind = keyof typeof KINDS;
const ALL_KINDS = Object.keys(KINDS) as CorpusKind[];

/** The number of levels. Each level gets this many times the effort of the one below it. */
const LEVELS = 5;
const WEIGHT_PER_LEVEL = 2;
/**
 * A state with a new rank is a *corpus lead*, which gets `runs` runs at once. Up to `most` leads wait, the latest goes
 * first, and together they get up to `share` of the runs. They are ignored during the first `after` runs of a campaign,
 * in which most ranks are new.
 */
const LEADS = { runs: 8, share: 0.5, most: 8, after: 512 };
/** The number of recent states that are recognised, so that they need not be described again. */
const RECENT_STATES = 1 << 16;

type CorpusLevel = Readonly<Record<CorpusKind, Corpus<GuidedCheckpoint>>>;

export class Corpora {
  private readonly run: GuidedRun;
  /** The components of the history. Those whose names differ only in a number share a path. */
  private readonly history: readonly { readonly component: number; readonly path: number }[];
  private readonly comparisons: ComparisonCache;
  private readonly ranks: Ranks;
  /**
   * The corpora by the number of properties that a run has violated without ending. A run that has violated a lemma is
   * close to violating the theorem, and what it does next is worth exploring again even if it looks ordinary.
   */
  private readonly levels: (CorpusLevel | undefined)[] = [];
  /** A hash table of the fingerprints of recent states, in which a collision overwrites the older one. */
  private readonly recent = new Int32Array(RECENT_STATES);
  /** The last lead of the current run. The next call of `choose` moves it to `leads`. */
  private lead: GuidedCheckpoint | undefined;
  /** A stack in which each lead appears once for each run that it is still owed. */
  private readonly leads: GuidedCheckpoint[] = [];
  /**
   * `offer` sets these three for the state that it is offering, and `offerKey` and its callers use them: the state's
   * level, a hash of its history and violations, and whether it has shown a new key.
   */
  private level!: CorpusLevel;
  private context = 0;
  private isNew = false;

  constructor(run: GuidedRun, comparisons: ComparisonCache) {
    const { system } = run.walk;
    this.run = run;
    this.comparisons = comparisons;
    this.history = listHistoryComponents(system).map((component) => ({
      component,
      path: hashText(system.components[component]!.name.replace(/\d/g, "")),
    }));
    // `ranks` calls back with each rank that it finds during `offer`.
    this.ranks = new Ranks(run, comparisons, (rank) => {
      if (this.offerKey("rank", combineHash(this.context, rank))) this.lead = run.save();
    });
  }

  /** The number of keys that have been new. */
  get discoveries(): number {
    return sum(this.all.map(({ admitted }) => admitted));
  }

  private get all(): Corpus<GuidedCheckpoint>[] {
    return this.levels.flatMap((level) => Object.values(level ?? {}));
  }

  /** Chooses a state to continue from, if there is any. */
  choose(random: Random): GuidedCheckpoint | undefined {
    const { lead, leads } = this;
    this.lead = undefined;
    if (lead !== undefined && this.run.number > LEADS.after) {
      for (let remaining = LEADS.runs; remaining > 0; remaining--) leads.push(lead);
      if (leads.length > LEADS.most * LEADS.runs) leads.splice(0, LEADS.runs);
    }
    if (leads.length > 0 && random.chance(LEADS.share)) return leads.pop();
    return this.chooseCorpus(random)?.pick(random);
  }

  /** Draws a nonempty corpus by weight, in one pass: each replaces the choice with its share of the total so far. */
  private chooseCorpus(random: Random): Corpus<GuidedCheckpoint> | undefined {
    let chosen: Corpus<GuidedCheckpoint> | undefined;
    let total = 0;
    let levelWeight = 1;
    for (const level of this.levels) {
      for (const kind of ALL_KINDS) {
        if (level === undefined || level[kind].size === 0) continue;
        const weight = levelWeight * KINDS[kind].share;
        total += weight;
        if (random.fraction() * total < weight) chosen = level[kind];
      }
      levelWeight *= WEIGHT_PER_LEVEL;
    }
    return chosen;
  }

  /** All saved states, some of them several times. */
  get saved(): GuidedCheckpoint[] {
    return this.all.flatMap(({ saved }) => saved).concat(this.leads, this.lead ?? []);
  }

  /** Returns whether the run's state is one of the recent ones, and records it as recent. */
  recognisesState(): boolean {
    const { walk, checked } = this.run;
    const mark = (walk.fingerprint + checked.violated.length) | 0;
    const isRecent = this.recent[mark & (RECENT_STATES - 1)] === mark;
    this.recent[mark & (RECENT_STATES - 1)] = mark;
    return isRecent;
  }

  /**
   * Offers the run's state to the corpora, with keys for each participant that the last step has changed, for the nodes
   * at which the step happened, and for the messages that it has sent or overtaken. Returns whether a key was new.
   */
  offer(): boolean {
    const { walk, participants } = this.run;
    const { violated } = this.run.checked;
    const { cells, cellsBefore, last } = walk;
    const level = Math.min(violated.length, LEVELS - 1);
    const history = this.hashHistory(cells);
    // With another history or a new level, even the ranks of unchanged fields make new keys.
    const inAllFields = history !== this.hashHistory(cellsBefore) || this.levels[level] === undefined;
    this.levels[level] ??= createLevel();
    this.level = this.levels[level];
    this.context = violated.reduce((hash, { name }) => (hash + hashText(name)) | 0, history);
    this.isNew = false;
    for (let at = 0; at < participants.length; at++) {
      const participant = participants[at]!;
      // A node (which has a `bit`) counts as changed if the step happened at it or in the network.
      let isChanged = participant.bit !== 0 && (at === last!.actor || last!.isOfNetwork);
      for (const component of participant.components)
        isChanged ||= getShare(participant, cells, component) !== getShare(participant, cellsBefore, component);
      // The first participant of each role then reports for all of it, even if none has changed. What a client has just
      // observed may be dangerous only because of the state that the servers are in.
      const representsRole = inAllFields && this.ranks.roles[at]![0] === at;
      if (isChanged || representsRole) this.ranks.reportAfterStep(at, inAllFields);
      if (isChanged && participant.disk.length > 0) this.offerDisks(at);
    }
    this.offerMessages();
    return this.isNew;
  }

  /** Offers one key for each peer of the participant with this index. */
  private offerDisks(number: number): void {
    const { comparisons } = this;
    const { participants } = this.run;
    const { cells } = this.run.walk;
    const node = participants[number]!;
    const now = cells[node.components[0]!] as InternedValue;
    for (const other of this.ranks.roles[number]!) {
      if (other === number) continue;
      const peer = participants[other]!;
      const difference = comparisons.hashDiskDifference(node, now, peer, cells[peer.components[0]!] as InternedValue);
      this.offerKey("disks", combineHash(this.context, difference));
    }
  }

  /**
   * Offers keys for the messages that the last step has sent or overtaken. A step overtakes the messages in flight to
   * the node that it changes. They may be stale when they arrive.
   */
  private offerMessages(): void {
    const { walk, participants } = this.run;
    const { cells, last, sent, tables } = walk;
    for (const { typeHash } of sent) this.offerKey("message", typeHash);
    const inbox = tables.wiring?.inboxes[last!.actor];
    if (inbox === undefined || findChangedLocal(walk, participants) === undefined) return;
    for (const { typeHash } of (cells[inbox.component] as WalkMailbox).arrivals)
      this.offerKey("message", combineHash(typeHash, last!.typeHash));
  }

  private offerKey(kind: CorpusKind, key: number): boolean {
    const isNew = this.level[kind].offer(this.run, key);
    this.isNew ||= isNew;
    return isNew;
  }

  /** Returns a hash of the ways in which the history differs from the initial one. */
  private hashHistory(cells: WalkCells): number {
    const { walk } = this.run;
    const initial = walk.getInitialCells(walk.initial);
    const changes: number[] = [];
    for (const { component, path } of this.history) {
      const change = this.comparisons.hashChange(
        cells[component] as InternedValue,
        initial[component] as InternedValue,
        path,
        "with distances",
      );
      if (!changes.includes(change)) changes.push(change);
    }
    return sum(changes) | 0;
  }
}

function createLevel(): CorpusLevel {
  return mapValues(KINDS, ({ perCost }) => new Corpus(perCost)) as CorpusLevel;
}
