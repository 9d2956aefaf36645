/**
 * Runs that are each determined by a seed of their own, for a caller that asks for one run at a time. They share their
 * memoised steps, but nothing that steers a run.
 */
import type { System } from "../define/system.ts";
import { addressesIn } from "../walk/interned-event.ts";
import { Random, seedOfRun } from "../walk/random.ts";
import type { Cells } from "../walk/step.ts";
import type { Position, Schedule } from "../walk/walk.ts";
import type { Subject } from "./checking/checked-walk.ts";
import { type Failure, Runner, type RunnerOptions } from "./runner.ts";
import { GUIDED, IN_PLACE, STRATEGIES } from "./strategies/strategies.ts";

/** A guided run that stands alone takes this many steps, doubled a random number of times. */
const STEPS_ALONE = 1000;
const MOST_DOUBLINGS = 6;

/**
 * One scheduled run in so many is followed by a campaign. It has these steps in a system of up to so many nodes, and
 * fewer in a larger one, since the time of a step grows roughly with the cube of the nodes.
 */
const CAMPAIGNS = { oneIn: 16, steps: 4000, nodes: 4 };

/** One run in so many comes from the simulator, and one in so many is followed by a batch of its runs. */
const SIMULATED = { run: 4, batch: 4 };

export interface IndependentRun<State> {
  readonly schedule: Schedule;
  readonly failure: Failure<State> | undefined;
  /** Whether the seed calls for a campaign or a batch after the run, even if that was skipped. */
  readonly hasFurtherRuns: boolean;
}

export class IndependentRuns<State> {
  readonly runner: Runner<State>;
  private readonly scheduled: readonly string[];
  private readonly canFail: boolean;
  private readonly hasCampaigns: boolean;
  private readonly campaignSteps: number;
  /** The states of the latest scheduled run, and its steps once it has ended. Most callers ask for these states. */
  private latest: { readonly states: Cells[]; steps?: Schedule["steps"] } = { states: [] };

  /** Throws SYN004 for an invalid strategy or depth. */
  constructor(model: Subject<State>, options: Omit<RunnerOptions, "watch">) {
    const watch = ({ cells }: Position) => {
      if (this.runner.strategy in STRATEGIES) this.latest.states.push(cells);
    };
    this.runner = new Runner(model, { ...options, watch });
    const { strategies } = this.runner;
    this.canFail = model.properties.some(({ kind }) => kind !== "sometimes" && kind !== "possible");
    this.scheduled = strategies.filter((name) => name !== GUIDED);
    this.hasCampaigns = this.scheduled.length > 0 && strategies.includes(GUIDED);
    this.campaignSteps = campaignStepsFor(model.system);
  }

  /**
   * Executes the run of a seed. If its campaign violates a property, that is the run's `failure`, with a schedule of
   * its own. The other branches of a campaign end anywhere, so they are not returned.
   */
  play(seed: number, campaigns: "played" | "skipped" = "played"): IndependentRun<State> {
    const { runner, scheduled } = this;
    const random = new Random(seed);
    // The simulator has its own random numbers, so that it does not affect the other runs.
    const own = new Random(seedOfRun(seed, 0));
    const usual = scheduled.length === 0 ? GUIDED : random.pick(scheduled);
    const strategy = runner.hasSimulator && own.oneIn(SIMULATED.run) ? IN_PLACE : usual;
    runner.startAfresh(seed);
    this.latest = { states: [] };
    const end = runner.playFirst(strategy, random, guidedSteps(random));
    const { schedule } = runner;
    if (strategy in STRATEGIES) this.latest.steps = schedule.steps;
    const mayGoOn = this.canFail && end !== "violated";
    const hasBatch = mayGoOn && runner.hasSimulator && own.oneIn(SIMULATED.batch);
    const isGuided = mayGoOn && this.hasCampaigns && random.oneIn(CAMPAIGNS.oneIn);
    if (campaigns === "played") {
      const hasFailed = hasBatch && runner.playLoneBatch(own) === "violated";
      if (isGuided && !hasFailed) runner.playBriefCampaign(random, this.campaignSteps);
    }
    const hasFurtherRuns = hasBatch || isGuided;
    return { schedule, failure: runner.failures[0], hasFurtherRuns };
  }

  /** Returns the states of a run, by repeating its memoised steps if necessary. Throws SYN023 if one is not enabled. */
  statesOf({ initial, steps }: Schedule): readonly Cells[] {
    if (steps === this.latest.steps) return this.latest.states;
    const { walk } = this.runner.checked;
    this.runner.makeRoom();
    walk.start(initial);
    const states = [walk.cells];
    for (const step of steps) {
      walk.repeat(step);
      states.push(walk.cells);
    }
    return states;
  }
}

function guidedSteps(random: Random): number {
  let doublings = 0;
  while (doublings < MOST_DOUBLINGS && random.oneIn(2)) doublings++;
  return STEPS_ALONE << doublings;
}

function campaignStepsFor(system: System<unknown>): number {
  const nodes = Math.max(CAMPAIGNS.nodes, addressesIn(system).length);
  return Math.ceil((CAMPAIGNS.steps * cubed(CAMPAIGNS.nodes)) / cubed(nodes));
}

const cubed = (number: number) => number * number * number;
