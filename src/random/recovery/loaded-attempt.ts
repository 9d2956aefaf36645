/**
 * Checks from one state that a system makes progress under load, for the option `load` of `recovers` (under-load.ts).
 * In the usual fault-free run, the load ends and the leader may change. Both fix stalls that would last in production.
 * So this check adds clients (load.ts), and has four parts:
 *
 * 1. A new request is answered, which shows that the system serves. Until then, a timeout may change the leader only
 *    while there is none (`hasLeader`). From then on, no timeout may.
 * 2. The goal must be reached.
 * 3. Messages take time, and new clients begin in every message delay. The requests of the first few rounds must be
 *    answered meanwhile, and no node may lag behind them. Only the oldest clients retry. An overloaded system may
 *    drop the other requests, so these count only if they are answered once the load has ended.
 * 4. With `inFlight: "lost"` or a set network, a leader must also answer a request whose messages are lost once, at any
 *    stage.
 *
 * Two rules prevent false alarms:
 * - Being slow is no violation, so starvation counts only if the same work is far quicker without the load.
 * - Timeouts that would start a leader change are held back. But an election that began earlier may still depose the
 *   leader, and then nobody can take over. So a miss counts only if one last request is still answered.
 *
 * If that last request gets no answer although no timeout was held back, or although there is still a leader, the
 * system has come to a halt, which is a miss too.
 */

import { createDefinitionError } from "../../errors.ts";
import type { Address } from "../../modelling/define/event.ts";
import { MAX_SETTLING_STEPS } from "./bursts.ts";
import type { Survivors } from "./cluster.ts";
import type { FaultFreeRunner, RecoveryOutcome } from "./fault-free-runner.ts";
import type { ClientLoad, LoadClients } from "./load.ts";
import type { LoadedHalt, LoadedMiss } from "./loaded-miss.ts";
import type { EnabledMove, RunState } from "./run-state.ts";
import { SynchronousRun } from "./synchronous-run.ts";

/** The requests of so many rounds are watched. The very first one often finds the system idle, and gets through. */
const WATCHED_ROUNDS = 3;
/** The load lasts at least this many times as long as the work takes without it. */
const SLOWDOWN = 3;
/** For slow work, the later rounds are spread out, up to so many message delays apart. */
const MAX_ROUND_SPACING = 8;
/** After the load, a request has been dropped if so many periods pass without any answer. */
const DROPPED_AFTER = 2;
/**
 * The number of steps above which the system counts as overloaded, which ends the load: `atFirst`, plus `perNode` for
 * each node and message delay.
 */
const OVERLOAD = { atFirst: 100, perNode: 10 };
/** Part 4 follows a request for at most so many message delays. */
const MAX_LOSS_DELAYS = 12;
/** How many attempts, each with other random numbers, must all find a miss. */
const ATTEMPTS = 3;

/** Describes what is still missing, keyed by the client that waits for it, or by "lag" for a node that is behind. */
type UnmetNeeds = ReadonlyMap<Address | "lag", string>;

export interface LoadedTask<State> {
  readonly name: string;
  readonly load: ClientLoad;
  readonly clients: LoadClients;
  readonly down: readonly Address[];
  readonly within: number;
  /** Returns the nodes that are exempt from the goal, because they are down or still recovering. */
  listAbsentNodes(state: State): readonly Address[];
  /** Describes what a state lacks of the goal, apart from what concerns the `ignored` nodes. */
  describeMissing(state: State, ignored?: readonly Address[]): string | undefined;
}

/** The watched requests that have waited throughout a run under load, and not been dropped. */
interface StarvedRequests {
  readonly run: SynchronousRun;
  readonly unmet: UnmetNeeds;
  /** The number of later requests that were answered meanwhile. */
  readonly answered: number;
}

/** What a run under load finds: starved requests, which may only be slow, or a definite miss, or nothing. */
type LoadTrialResult = StarvedRequests | LoadedMiss | undefined;

const isStarved = (result: LoadTrialResult): result is StarvedRequests => result !== undefined && "unmet" in result;

/** Any run may set `cutOff`, after which no miss is reported, so the methods check it after each run. */
export class LoadedAttempt<State> {
  /** The bound or limit that has left the attempt undecided, if any. */
  private cutOff: string | undefined;
  private hasCarriedLoad = false;
  /** The index of the current attempt, which selects the random numbers of its runs. */
  private attempt = 0;
  /** The clients that have begun in the latest run under load. */
  private startedClients: Address[] = [];
  private readonly runner: FaultFreeRunner<State>;
  private readonly task: LoadedTask<State>;
  /** The clients of the first round. */
  private readonly oldestClients: readonly Address[];

  constructor(runner: FaultFreeRunner<State>, task: LoadedTask<State>) {
    this.runner = runner;
    this.task = task;
    this.oldestClients = task.clients.rounds[0]!;
  }

  /** Runs all four parts from the `settled` state, whose messages have been delivered. Call it once. */
  runFrom(settled: RunState): { outcome: RecoveryOutcome; miss: LoadedMiss | undefined } {
    const { runner, task } = this;
    const stepsBefore = runner.cluster.steps;
    const { first } = task.clients;
    const run = this.startRunUnderLeader(settled, first);
    this.submitRequest(run, first);
    const isServing = this.runUntilServing(run, first);
    const miss = isServing
      ? (this.confirmMiss(() => this.findMissOnce(run.runState)) ?? this.findHaltAfterLoss(run.runState))
      : this.findHaltUnderLeader(run, first);
    const ignoresNewClient =
      !isServing &&
      miss === undefined &&
      run.cutOff === undefined &&
      !this.isAnswered(run.runState, first) &&
      task.describeMissing(runner.viewState(run.runState), [first]) === undefined;
    const { cutOff, hasCarriedLoad } = this;
    const verdict = miss ? "missed" : "reached";
    const result = cutOff === undefined ? verdict : "undecided";
    const steps = runner.cluster.steps - stepsBefore;
    return { outcome: { result, cutOff, steps, hasCarriedLoad, ignoresNewClient }, miss };
  }

  /** Returns a miss if all attempts find one. */
  private confirmMiss<Miss>(findOnce: () => Miss | undefined): Miss | undefined {
    for (this.attempt = 0; ; this.attempt++) {
      const miss = findOnce();
      if (miss === undefined || this.cutOff !== undefined) return undefined;
      if (this.attempt === ATTEMPTS - 1) return miss;
    }
  }

  /** Part 1: returns whether the run answers the client's request. */
  private runUntilServing(run: SynchronousRun, client: Address): boolean {
    if (run.cutOff === undefined) run.settle(MAX_SETTLING_STEPS);
    const isServing = (at: RunState) => run.isQuiescent && this.isAnswered(at, client);
    if (run.cutOff === undefined && run.runToGoal(isServing, this.task.within)) return true;
    if (!run.isAtLimit) this.cutOff ??= run.cutOff;
    return false;
  }

  /**
   * Returns a miss if a request that the `halted` run has not answered needs a leader change. If even that does not
   * help, a quorum may be down, and otherwise the report is the task of a `recovers` property without load.
   */
  private findHaltUnderLeader(halted: SynchronousRun, client: Address) {
    const { runState, survivors } = halted;
    if (halted.cutOff !== undefined || halted.heldTimeouts.size === 0) return undefined;
    if (!this.runUntilServing(new SynchronousRun(this.runner, runState, { survivors }), client)) return undefined;
    return this.confirmMiss(() => {
      const run = this.startRun(runState, survivors);
      this.runUntil(run, (at) => this.isAnswered(at, client), this.task.within);
      return this.describeHalt(run, client, "before the load");
    });
  }

  /**
   * Part 4: follows one request, and after each message delay tries losing all that is in flight. Random runs seldom
   * stop in just such a state. Like `findHalt`, this is tried only if no node is down.
   */
  private findHaltAfterLoss(serving: RunState): LoadedMiss | undefined {
    const { runner, task } = this;
    const { last } = task.clients;
    if (task.down.length > 0 || !runner.losesMessages || !this.hasLeader(serving)) return undefined;
    const lossless = this.startRunUnderLeader(serving, last);
    this.submitRequest(lossless, last);
    while (lossless.delays < MAX_LOSS_DELAYS && this.cutOff === undefined) {
      lossless.passDelay(() => {});
      const { runState, cutOff } = lossless;
      this.cutOff = cutOff;
      if (cutOff !== undefined || this.isAnswered(runState, last)) break;
      const run = this.startRunUnderLeader(runner.loseMessages(runState), last);
      const miss = this.runUntilServing(run, last) ? undefined : this.findHaltUnderLeader(run, last);
      if (miss !== undefined) return { ...miss, lost: lossless.listEnabledSteps(runState, "deliver") };
    }
    return undefined;
  }

  /** Returns a miss if the run leaves the client unanswered, unless it has held back a necessary leader change. */
  private describeHalt(run: SynchronousRun, client: Address, when: LoadedHalt["when"]) {
    const request = this.task.load.outstandingOf(this.runner.viewState(run.runState), client);
    if (request === undefined || (run.heldTimeouts.size > 0 && !this.hasLeader(run.runState))) return undefined;
    return { kind: "halted", when, run, waiting: client, reason: `${client} has no reply to ${request}` } as const;
  }

  /** Parts 2 and 3: reaches the goal, applies the load, and compares any starved requests with a run without load. */
  private findMissOnce(serving: RunState): LoadedMiss | undefined {
    const { runner, task } = this;
    const describeMissing = (at: RunState) => task.describeMissing(runner.viewState(at));
    const run = this.startRun(serving, this.computeSurvivors([]));
    this.runUntil(run, (at) => describeMissing(at) === undefined, task.within);
    if (this.cutOff !== undefined) return undefined;
    const idle = run.runState;
    const reason = describeMissing(idle);
    if (reason !== undefined)
      return this.isStillServing(idle) ? { kind: "neglected", run, waiting: "goal", reason } : undefined;

    const fullLoad = this.tryLoad(idle, 1);
    return isStarved(fullLoad) ? this.confirmStarvation(idle, fullLoad) : fullLoad;
  }

  /**
   * Returns a miss if the starved requests are not merely slow. It measures how long they take without the later
   * rounds. If the load has not lasted `SLOWDOWN` times as long, it is applied again with its rounds further apart.
   */
  private confirmStarvation(idle: RunState, fullLoad: StarvedRequests): LoadedMiss | undefined {
    const { load, clients } = this.task;
    const maxUnloadedDelays = Math.floor(load.rounds / SLOWDOWN);
    // This also waits for the oldest requests, since a lag shows only once they are answered.
    const isDone = (unmet: UnmetNeeds) =>
      ![...fullLoad.unmet.keys(), ...this.oldestClients].some((waiting) => unmet.has(waiting));
    const watchedRounds = clients.rounds.slice(0, WATCHED_ROUNDS);
    const alone = this.runInRounds(idle, watchedRounds, MAX_ROUND_SPACING * maxUnloadedDelays, isDone);
    if (this.cutOff !== undefined || !isDone(alone.listUnmetNeeds(alone.run.runState))) return undefined;
    const spacing = Math.ceil(alone.run.delays / maxUnloadedDelays);
    const longLoad = spacing === 1 ? fullLoad : this.tryLoad(idle, spacing);
    return isStarved(longLoad) ? this.describeStarvation(longLoad, fullLoad.unmet, alone.run.delays) : longLoad;
  }

  /** Returns the miss for the first starved need that is known to be met without the load. */
  private describeStarvation(
    { run, unmet, answered }: StarvedRequests,
    doneWithoutLoad: UnmetNeeds,
    delaysAlone: number,
  ): LoadedMiss | undefined {
    const [waiting, reason] = [...unmet].find(([each]) => doneWithoutLoad.has(each)) ?? [];
    if (waiting === undefined || reason === undefined) return undefined;
    return { kind: "starved", run, waiting, reason, delays: run.delays, delaysAlone, answered };
  }

  /**
   * Part 3: starts a round of clients every `spacing` message delays. Returns a miss if something stays undone even
   * after the load, or else the requests that the load has starved, if any.
   */
  private tryLoad(idle: RunState, spacing: number): LoadTrialResult {
    const { clients, within } = this.task;
    const pause = new Array<readonly Address[]>(spacing - 1).fill([]);
    const rounds = clients.rounds.flatMap((round, at) => (at < WATCHED_ROUNDS ? [round] : [round, ...pause]));
    const maxDelays = spacing * clients.rounds.length;
    const { run, listUnmetNeeds } = this.runInRounds(idle, rounds, maxDelays, (unmet) => unmet.size === 0);
    if (this.cutOff !== undefined) return undefined;
    const underLoad = listUnmetNeeds(run.runState);
    this.hasCarriedLoad ||= underLoad.size === 0;
    if (underLoad.size === 0) return this.findHalt(run.runState);

    // The load is over. Now the oldest requests, whose clients retry, must be answered, and no node may stay behind.
    const isDue = (waiting: Address | "lag") => waiting === "lag" || this.oldestClients.includes(waiting);
    const findDue = (at: RunState) => [...listUnmetNeeds(at)].find(([waiting]) => isDue(waiting));
    const rest = this.workOffBacklog(run, (at) => findDue(at) === undefined, within);
    if (this.cutOff !== undefined) return undefined;
    const due = findDue(rest.runState);
    if (due && this.isStillServing(rest.runState))
      return { kind: "neglected", run: rest, waiting: due[0], reason: due[1] };
    if (due) return this.findHalt(rest.runState);
    // The load has ended early, because the system was overloaded.
    if (run.delays < maxDelays) return this.findHalt(rest.runState);

    // The other requests may have been dropped. Only those that are answered after all count as starved.
    const grace = this.workOffBacklog(rest, (at) => listUnmetNeeds(at).size === 0, DROPPED_AFTER);
    const dropped = listUnmetNeeds(grace.runState);
    const unmet = new Map([...underLoad].filter(([waiting]) => !dropped.has(waiting)));
    this.hasCarriedLoad ||= unmet.size === 0 && this.countLaterAnswers(grace.runState) > 0;
    if (unmet.size === 0 || !this.isStillServing(grace.runState)) return this.findHalt(grace.runState);
    return { run, unmet, answered: this.countLaterAnswers(run.runState) };
  }

  /** Continues a run until the goal is true, or no further request has been answered `within` so many periods. */
  private workOffBacklog(
    { runState: from, survivors }: SynchronousRun,
    isGoal: (at: RunState) => boolean,
    within: number,
  ): SynchronousRun {
    const run = this.startRun(from, survivors);
    this.runUntil(run, isGoal, within);
    const isOver = this.cutOff !== undefined || isGoal(run.runState);
    if (isOver || this.countLaterAnswers(run.runState) === this.countLaterAnswers(from)) return run;
    return this.workOffBacklog(run, isGoal, within);
  }

  /**
   * Returns a miss if the system no longer answers a new request. This costs as much as a short load, and hardly
   * depends on which nodes are down, so it is tried only if none is.
   */
  private findHalt(from: RunState): LoadedMiss | undefined {
    const { clients, down, within } = this.task;
    if (down.length > 0 || this.cutOff !== undefined) return undefined;
    const { last } = clients;
    const start = this.startRun(from, this.computeSurvivors([last], [...clients.rounds.flat(), last]));
    this.submitRequest(start, last);
    this.cutOff = start.cutOff;
    if (this.cutOff !== undefined) return undefined;
    const run = this.workOffBacklog(start, (at) => this.isAnswered(at, last), within);
    return this.describeHalt(run, last, "after the load");
  }

  /**
   * Starts one round of clients in each message delay, until `isDone` holds, the system is overloaded or time is up.
   */
  private runInRounds(
    idle: RunState,
    rounds: LoadClients["rounds"],
    maxDelays: number,
    isDone: (unmet: UnmetNeeds) => boolean,
  ) {
    const run = this.startRun(idle, this.computeSurvivors(this.oldestClients, this.task.clients.rounds.flat()));
    const listUnmetNeeds = this.watchRequests();
    this.startedClients = [];
    const { atFirst, perNode } = OVERLOAD;
    const isOverloaded = () =>
      run.runState.depth - idle.depth > atFirst + perNode * this.task.clients.systemNodeCount * run.delays;
    while (run.delays < maxDelays && run.cutOff === undefined) {
      const arriving = rounds[run.delays] ?? [];
      run.passDelay(() => {
        for (const client of arriving) this.submitRequest(run, client);
      });
      if (run.cutOff !== undefined) break;
      this.startedClients.push(...arriving);
      if (run.delays < WATCHED_ROUNDS) continue;
      if (isOverloaded() || isDone(listUnmetNeeds(run.runState))) break;
    }
    this.cutOff ??= run.cutOff;
    return { run, listUnmetNeeds };
  }

  /**
   * Returns a function that lists the unanswered watched requests and any lagging node. The nodes must catch up with
   * where the furthest one is when the oldest requests are first seen to be answered.
   */
  private watchRequests(): (at: RunState) => UnmetNeeds {
    const { load, clients, listAbsentNodes } = this.task;
    const watched = clients.rounds.slice(0, WATCHED_ROUNDS).flat();
    let describeLag: ReturnType<ClientLoad["lagBehind"]> | undefined;
    return (at) => {
      const state = this.runner.viewState(at);
      const unmet = new Map<Address | "lag", string>();
      for (const client of watched) {
        const request = load.outstandingOf(state, client);
        if (request !== undefined) unmet.set(client, `${client} has no reply to ${request}`);
      }
      if (!this.oldestClients.some((client) => unmet.has(client)))
        describeLag ??= load.lagBehind(state, listAbsentNodes(state));
      const lag = describeLag?.(state);
      return lag === undefined ? unmet : unmet.set("lag", lag);
    };
  }

  /** Returns whether one last request, which is submitted in the state `from`, is answered. */
  private isStillServing(from: RunState): boolean {
    const { clients, within } = this.task;
    const run = this.startRun(from, this.computeSurvivors([clients.last]));
    this.submitRequest(run, clients.last);
    if (run.cutOff === undefined) this.runUntil(run, (at) => this.isAnswered(at, clients.last), within);
    this.cutOff ??= run.cutOff;
    return this.cutOff === undefined && this.isAnswered(run.runState, clients.last);
  }

  /** Counts the answered requests of the clients that have started after the first round. */
  private countLaterAnswers(at: RunState): number {
    return this.startedClients.filter((client) => !this.oldestClients.includes(client) && this.isAnswered(at, client))
      .length;
  }

  private hasLeader(at: RunState): boolean {
    return this.task.load.hasLeader(this.runner.viewState(at), this.task.down);
  }

  private isAnswered(at: RunState, client: Address): boolean {
    return this.task.load.outstandingOf(this.runner.viewState(at), client) === undefined;
  }

  /** Of the extra clients, only the `active` ones act and retry, and only the `listening` ones receive messages. */
  private computeSurvivors(active: readonly Address[], listening?: readonly Address[]): Survivors {
    return this.task.clients.computeSurvivors(this.runner.cluster, this.task.down, active, listening);
  }

  /** Starts a run in which timeouts that would change the leader are held back. */
  private startRun(from: RunState, survivors: Survivors): SynchronousRun {
    return new SynchronousRun(this.runner, from, { survivors, attempt: this.attempt, isHeld: this.isLeaderChange });
  }

  /** Starts a run with one extra client, in which such timeouts are held back only while there is a leader. */
  private startRunUnderLeader(from: RunState, client: Address): SynchronousRun {
    const isHeld = (before: RunState, timeout: EnabledMove) =>
      this.isLeaderChange(before, timeout) && this.hasLeader(before);
    return new SynchronousRun(this.runner, from, { survivors: this.computeSurvivors([client]), isHeld });
  }

  private runUntil(run: SynchronousRun, isGoal: (at: RunState) => boolean, within: number): void {
    if (!run.runToGoal((at) => run.isQuiescent && isGoal(at), within)) this.cutOff ??= run.cutOff;
  }

  /**
   * Makes a client submit its request by taking its action. If it has already submitted in `start`, its timer sends the
   * request again.
   */
  private submitRequest(run: SynchronousRun, client: Address): void {
    const { runner } = this;
    const step = runner.findLocalStep(run.runState, client);
    if (step === undefined)
      throw createDefinitionError(
        `${client}, which ${this.task.name} adds, has no enabled action or timer`,
        "Whatever its index, it must submit a request in an action, or in `start` with a timer that resends it.",
      );
    run.take(step);
  }

  private readonly isLeaderChange = ({ cells }: RunState, { move: { actor }, step }: EnabledMove): boolean => {
    const before = cells[actor]!;
    const after = step.changes.reduce((cell, each) => (each.component === actor ? each.applyTo(cell) : cell), before);
    return this.task.load.isTakeover(this.runner.cluster.nodes[actor] as Address, before.value, after.value);
  };
}
