/**
 * The corpora of a campaign. They decide which states are unusual, and from which of them a run continues. A state
 * is offered under keys of six kinds, and each kind has a corpus with its own share of the effort:
 *
 * - `standing`: a participant's standing among its peers in one field (standings.ts), together with the history;
 * - `loss`: the same, if some participant has lost in a crash what it had in that field;
 * - `step`: a participant's standing in one field, together with what its last step did;
 * - `disks`: how the disks of two nodes differ in all their fields at once, together with the history;
 * - `order`: the order of two numbers within one node (orders.ts);
 * - `change`: what a step did to one participant, and whether one of its numbers fell by more than another one rose.
 *
 * Each kind answers a published bug. In Viewstamped Replication, a recovered replica looks as if nothing had happened,
 * except beside its own state before the crash. In CCF, only a minority holds an entry. In HashiCorp's Raft, a node has
 * voted for a peer with a shorter log, which takes two fields at once. In MongoDB, a commit point is ahead of the same
 * node's log. In Zeebe, installing a snapshot drops more entries than the snapshot covers. The history consists of the
 * observers, pauses, cut links, unsynced writes and clocks. Nearly every step changes the clocks, but without them a
 * stale read after a pause takes longer to find. If a run may continue past a violation, states are kept in levels by
 * the number of violated properties.
 *
 * Keys for forked logs or for two fields of one node did not find the bug of MongoDB measurably sooner. Neither did
 * treating all standings as new while a rare order holds.
 */
import { combined, hashOfText } from "../../base/hash.ts";
import { sum } from "../../base/numbers.ts";
import type { Random } from "../random.ts";
import type { Atom } from "../walk/atom.ts";
import type { Cells } from "../walk/step.ts";
import type { Walk } from "../walk/walk.ts";
import { Comparisons } from "./comparisons.ts";
import { Corpus, type Kept, type Offered } from "./corpus.ts";
import { Orders } from "./orders.ts";
import { historyOf, type Participant, shareOf } from "./participants.ts";
import { type Described, Standings } from "./standings.ts";

/**
 * For each kind of key: its share of the effort, and the factor by which each timeout, fault or action makes a state
 * less attractive. Rare steps are best tried early in a run, whereas a rare standing takes several of those to reach.
 */
const KINDS = {
  standing: { share: 2, perCost: 1.15 },
  loss: { share: 1, perCost: 1.15 },
  step: { share: 1, perCost: 3 },
  disks: { share: 5, perCost: 1.5 },
  order: { share: 1, perCost: 1.15 },
  change: { share: 2.5, perCost: 2 },
} as const;
type Kind = keyof typeof KINDS;
const ALL_KINDS = Object.keys(KINDS) as Kind[];

/** The number of levels. Each level gets this many times the effort of the one below it. */
const LEVELS = 5;
const PER_LEVEL = 2;
/**
 * A state with a new standing, order or change is a lead, which gets some runs at once. Leads get up to half of the
 * runs, the latest first. They are ignored during the first runs of a campaign, in which most standings are new.
 */
const LEADS = { runs: 8, share: 0.5, most: 8, after: 512 };
/** The number of recent states that are recognised, so that they need not be described again. */
const RECENT = 1 << 16;

/** The run whose states are kept. */
export interface Observed<Saved> extends Offered<Saved>, Described {
  readonly walk: Walk<unknown>;
  /** The properties that it has violated without ending. */
  readonly violated: readonly { readonly name: string }[];
}

/** A state to continue from, and the reason for choosing it. */
export interface Chosen<Saved> {
  readonly saved: Saved;
  readonly kind: Kind | "lead";
}

type Level<Saved extends Kept> = Readonly<Record<Kind, Corpus<Saved>>>;

export class Corpora<Saved extends Kept> {
  private readonly run: Observed<Saved>;
  private readonly participants: readonly Participant[];
  /** The components of the history. Those whose names differ only in a number share a path. */
  private readonly history: readonly { readonly component: number; readonly path: number }[];
  private readonly comparisons = new Comparisons();
  private readonly orders: Orders;
  private readonly standings: Standings;
  /**
   * The corpora by the number of properties that a run has violated without ending. A run that has violated a lemma is
   * close to violating the theorem, and what it does next is worth exploring again even if it looks ordinary.
   */
  private readonly levels: (Level<Saved> | undefined)[] = [];
  private readonly recent = new Int32Array(RECENT);
  /** The last lead of the current run, and one element for each run that a lead is owed. */
  private lead: Saved | undefined;
  private leads: Saved[] = [];
  /** For the state that is being offered: its level, a hash of its history, and whether it has shown a new key. */
  private level!: Level<Saved>;
  private context = 0;
  private isNew = false;

  constructor(run: Observed<Saved>, participants: readonly Participant[]) {
    const { system } = run.walk;
    this.run = run;
    this.participants = participants;
    this.history = historyOf(system).map((component) => ({
      component,
      path: hashOfText(system.components[component]!.name.replace(/\d/g, "")),
    }));
    this.standings = new Standings(participants, run.walk.initialCells(0), this.comparisons, (standing, hasLoss) =>
      this.offerAsLead(hasLoss ? "loss" : "standing", this.context, standing),
    );
    this.orders = new Orders({
      onOrder: (order) => this.offerAsLead("order", 0, order),
      onBalance: (balance) => this.offerAsLead("change", 0, balance),
    });
  }

  /** The number of keys that have been new. */
  get discoveries(): number {
    return sum(this.all.map(({ admitted }) => admitted));
  }

  private get all(): Corpus<Saved>[] {
    return this.levels.flatMap((level) => Object.values(level ?? {}));
  }

  /** Chooses a state to continue from, if there is any. */
  choose(random: Random): Chosen<Saved> | undefined {
    const { lead, leads } = this;
    this.lead = undefined;
    if (lead !== undefined && this.run.runs > LEADS.after) {
      for (let left = LEADS.runs; left > 0; left--) leads.push(lead);
      if (leads.length > LEADS.most * LEADS.runs) leads.splice(0, LEADS.runs);
    }
    if (leads.length > 0 && random.chance(LEADS.share)) return { saved: leads.pop()!, kind: "lead" };
    let chosen: readonly [Corpus<Saved>, Kind] | undefined;
    let total = 0;
    let favour = 1;
    for (const level of this.levels) {
      for (const kind of ALL_KINDS) {
        if (level === undefined || level[kind].size === 0) continue;
        const weight = favour * KINDS[kind].share;
        total += weight;
        if (random.fraction() * total < weight) chosen = [level[kind], kind];
      }
      favour *= PER_LEVEL;
    }
    return chosen && { saved: chosen[0].pick(random), kind: chosen[1] };
  }

  /** Replaces each saved state with an equivalent one. */
  replaceAll(replace: (saved: Saved) => Saved): void {
    for (const corpus of this.all) corpus.replaceAll(replace);
    this.leads = this.leads.map(replace);
    this.lead &&= replace(this.lead);
  }

  /**
   * Offers the run's state for each participant that the last step has changed, and for the nodes at which it happened.
   * Returns whether it has shown a new key.
   */
  offer(isCrash: boolean): boolean {
    const { walk, violated } = this.run;
    const { cells, cellsBefore, last, fingerprint } = walk;
    const mark = (fingerprint + violated.length) | 0;
    if (this.recent[mark & (RECENT - 1)] === mark) return false;
    this.recent[mark & (RECENT - 1)] = mark;
    const level = Math.min(violated.length, LEVELS - 1);
    const history = this.historyIn(cells);
    const inAllFields = isCrash || history !== this.historyIn(cellsBefore) || this.levels[level] === undefined;
    this.levels[level] ??= newLevel();
    this.level = this.levels[level];
    this.context = violated.reduce((hash, { name }) => (hash + hashOfText(name)) | 0, history);
    this.isNew = false;
    for (let at = 0; at < this.participants.length; at++) {
      const participant = this.participants[at]!;
      let isChanged = participant.bit !== 0 && (at === last!.actor || last!.isOfNetwork);
      for (const component of participant.components)
        isChanged ||= shareOf(participant, cells, component) !== shareOf(participant, cellsBefore, component);
      if (isChanged) this.offerFor(at, inAllFields);
      // What a client has just observed may be dangerous only because of the state that the servers are in.
      else if (inAllFields && this.standings.roles[at]![0] === at) this.standings.after(this.run, at, true);
    }
    return this.isNew;
  }

  private offerFor(number: number, inAllFields: boolean): void {
    const { comparisons, standings, participants } = this;
    const { walk } = this.run;
    const participant = participants[number]!;
    const rough = standings.after(this.run, number, inAllFields);
    const step = comparisons.step(participant, walk);
    this.offerAsLead("change", step, 0);
    for (const standing of rough) this.offerAs("step", step, standing);
    if (participant.bit !== 0 && participant.components.length > 0) this.offerForNode(number);
  }

  private offerForNode(number: number): void {
    const { comparisons, participants } = this;
    const { cells, cellsBefore, tables } = this.run.walk;
    const node = participants[number]!;
    const [now, before] = [cells[node.components[0]!] as Atom, cellsBefore[node.components[0]!] as Atom];
    if (now !== before) this.orders.after(now, before, tables.moves.roles[number]!);
    if (node.disk.length === 0) return;
    for (const other of this.standings.roles[number]!) {
      if (other === number) continue;
      const peer = participants[other]!;
      this.offerAs("disks", this.context, comparisons.disks(node, now, peer, cells[peer.components[0]!] as Atom));
    }
  }

  private offerAsLead(kind: Kind, first: number, second: number): void {
    if (this.offerAs(kind, first, second)) this.lead = this.run.save();
  }

  private offerAs(kind: Kind, first: number, second: number): boolean {
    const isNew = this.level[kind].offer(this.run, combined(first, second));
    this.isNew ||= isNew;
    return isNew;
  }

  /** Returns a hash of the ways in which the history differs from the initial one. */
  private historyIn(cells: Cells): number {
    const { initial } = this.run;
    const ways: number[] = [];
    for (const { component, path } of this.history) {
      const way = this.comparisons.change(cells[component] as Atom, initial[component] as Atom, path, "with distances");
      if (!ways.includes(way)) ways.push(way);
    }
    return sum(ways) | 0;
  }
}

function newLevel<Saved extends Kept>(): Level<Saved> {
  return Object.fromEntries(ALL_KINDS.map((kind) => [kind, new Corpus<Saved>(KINDS[kind].perCost)])) as Level<Saved>;
}
