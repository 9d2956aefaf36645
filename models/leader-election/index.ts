/**
 * Leader election with a clock, which shows why timeouts have to grow. In the other models a timeout can fire at any
 * time. Safety must hold under that assumption, but it gives no bound on how long leaders keep preempting each other.
 * Read the handlers in server.ts, and then timer-server.ts, which gives them an ordinary timer.
 */
import { actorSystem, bag, choice, defineModel, integer, over, SynodError, type Values } from "synod";
import {
  aValueIsChosen,
  aValueIsChosenAtLast,
  electionsComeToAnEnd,
  progressIsPossible,
  twoProposersActive,
} from "synod/properties";
import { type BugName, bugs } from "./bugs.ts";
import { withClock, within } from "./clock.ts";
import { recounted } from "./recounted.ts";
import { type ServerOptions, server, soundRules } from "./server.ts";
import { timerServer } from "./timer-server.ts";
import { type ElectionState, type ElectionView, progress, shown, viewOf } from "./view.ts";

export type { ElectionView as LeaderElectionView };

const SERVERS = 3;

const parameters = {
  delay: integer({ default: 1, min: 1, max: 99, about: "maximum message delay, in ticks or units of time" }),
  timeout: integer({ default: 1, min: 1, max: 99, about: "initial election timeout, in the same unit" }),
  values: integer({ default: 1, min: 1, max: 9, about: "number of values to choose in sequence" }),
  gone: choice({
    default: "nobody",
    of: ["nobody", "0", "1", "2"],
    about: "the server that has crashed permanently before the run; 0 is the current leader and 1 is next",
  }),
  stops: choice({
    default: "nobody",
    of: ["nobody", "0", "1", "2"],
    about: "the server that may crash permanently while it is the leader",
  }),
  epochs: integer({ default: 12, min: 2, max: 99, about: "number of epochs; only planted bugs exhaust them" }),
  counted: choice({
    default: "from-the-first",
    of: ["from-the-first", "from-the-lowest"],
    about: "whether epochs count from the first one or from the lowest one still known, which makes a duel a cycle",
  }),
  clock: choice({
    default: "ticks",
    of: ["ticks", "timers"],
    about: "whether time passes in ticks that the model counts, or continuously with ordinary timers",
  }),
  bug: choice({ default: "none", of: ["none", ...(Object.keys(bugs) as BugName[])], about: "a planted bug" }),
} as const;

type Options = Values<typeof parameters>;

/**
 * Returns the number of epochs within which a value must be chosen. A follower receives a prepare from its leader and
 * then an accept. The gap between them is the transit time of its promise plus that of the accept, at most 2 · delay.
 * The timeout in epoch e is timeout · 2^e, so no server preempts the leader of the first epoch whose timeout exceeds
 * that gap. If that leader has crashed, the same holds for the next one.
 */
export function enoughEpochs({
  delay,
  timeout,
  gone,
  stops,
}: Omit<Options, "values" | "epochs" | "counted" | "clock" | "bug">): number {
  const firstPatient = Math.max(1, Math.floor(Math.log2((2 * delay) / timeout)) + 1);
  return gone === "nobody" && stops === "nobody" ? firstPatient : firstPatient + 1;
}

const serversLike = <Node>(one: Node) => ({ server: Array.from({ length: SERVERS }, () => one) });

function withTicks(options: ServerOptions, { delay, counted }: Options) {
  const system = actorSystem({
    nodes: serversLike(server(options)),
    network: within(delay, bag({ noop: "leave" })),
    observers: { progress },
    bounds: { epochs: options.epochs },
    show: shown,
  });
  if (counted === "from-the-first") return withClock(system);
  return withClock(system, (state) => recounted(state, SERVERS, options.rules));
}

function withTimers(options: ServerOptions, { delay, counted }: Options) {
  if (counted === "from-the-lowest")
    throw new SynodError("badParameter", "counted=from-the-lowest requires clock=ticks");
  return actorSystem({
    nodes: serversLike(timerServer(options)),
    network: bag({ noop: "consume" }),
    time: { delay },
    observers: { progress },
    bounds: { epochs: options.epochs },
    show: shown,
  });
}

/** With a clock of ticks, a duel is a cycle if epochs are renumbered. A timed system cannot check `possible`. */
function terminationFor({ clock, counted }: Options) {
  if (clock === "timers") return [electionsComeToAnEnd, aValueIsChosenAtLast];
  return [counted === "from-the-lowest" ? aValueIsChosenAtLast : electionsComeToAnEnd, progressIsPossible];
}

export const leaderElection = defineModel({
  name: "leader-election",
  about: "replace a silent leader, with exponential backoff after each premature timeout",
  source: "lecture: leader election and timeouts",
  parameters,
  configurations: [
    {
      name: "",
      about:
        "Three servers whose initial timeout equals the maximum message delay. That is too short, so they preempt each other.",
    },
    {
      name: "slow-messages",
      about: "The leader has crashed, leaving two servers, and messages may take four times the initial timeout.",
      set: { gone: "0", delay: 4 },
    },
    {
      name: "next-is-gone",
      about: "The next server in turn has crashed. The others time out waiting for it and move on to the one after it.",
      set: { gone: "1", delay: 2 },
    },
    {
      name: "leader-stops",
      about: "Server 2 may crash at any point while it leads, even after others have promised to follow it.",
      set: { stops: "2" },
    },
    {
      name: "two-values",
      about: "Two values in sequence. Choosing the first resets the timeouts, which are then too short for the second.",
      set: { gone: "0", values: 2 },
    },
    {
      name: "slower-messages",
      about: "Three servers, and messages may take twice the initial timeout.",
      set: { delay: 2 },
      full: true,
    },
    {
      name: "duel",
      about: "Two servers preempt each other but back off each time, so eventually one of them has enough time.",
      set: { gone: "0", counted: "from-the-lowest" },
    },
    {
      name: "timers",
      about:
        "Three servers with ordinary timers in continuous time. The timeouts double until a leader has enough time.",
      set: { clock: "timers" },
    },
    {
      name: "timers-slow-messages",
      about: "Ordinary timers, two servers, and messages that may take four times the initial timeout.",
      set: { clock: "timers", gone: "0", delay: 4 },
    },
    {
      name: "large",
      about:
        "Five values in sequence, messages that may take eight times the initial timeout, and a leader that may crash.",
      set: { delay: 8, values: 5, stops: "2", epochs: 60 },
      simulateOnly: true,
    },
    ...Object.entries(bugs).map(([name, { about, topic, needs, violates }]) => ({
      name,
      about: `Seeded bug (${topic}): ${about}`,
      set: { ...needs, bug: name as BugName },
      expect: { violates },
    })),
    {
      name: "timers-timeout-fixed",
      about: `Seeded bug (timeouts), with ordinary timers: ${bugs["timeout-fixed"].about}`,
      set: { clock: "timers", gone: "0", bug: "timeout-fixed" },
      expect: { violates: electionsComeToAnEnd.name },
    },
  ],
  build(options) {
    const { gone, stops, clock, bug } = options;
    const rules = bug === "none" ? soundRules : { ...soundRules, ...bugs[bug].breaks };
    const ofServers: ServerOptions = {
      ...options,
      servers: SERVERS,
      isGone: (index) => gone === `${index}`,
      mayStop: (index) => stops === `${index}`,
      rules,
    };
    const view = viewOf({ ...options, enough: enoughEpochs(options) });
    return {
      system: clock === "ticks" ? withTicks(ofServers, options) : withTimers(ofServers, options),
      view,
      properties: over<ElectionState, ElectionView>(view, [
        ...terminationFor(options),
        aValueIsChosen,
        twoProposersActive,
      ]),
      idle: stops === "nobody" ? ["server: stops"] : [],
      acceptWarnings: { "deferred-message": "time passes without waiting for a message that has no effect" },
      startsFrom: gone === "nobody" ? undefined : `the crash of server ${gone}`,
    };
  },
});

export default leaderElection;
