/**
 * Leader election with a clock, which shows why timeouts have to grow. In the other models a timeout can fire at any
 * time. Safety must hold under that assumption, but it gives no bound on how long leaders keep preempting each other.
 * Read server.ts first.
 */
import { actorSystem, bag, choice, defineModel, integer, over, type Values } from "synod";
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
import { server, soundRules } from "./server.ts";
import { type ElectionState, type ElectionView, progress, shown, viewOf } from "./view.ts";

export type { ElectionView as LeaderElectionView };

const SERVERS = 3;

const parameters = {
  delay: integer({ default: 1, min: 1, max: 99, about: "maximum message delay, in ticks" }),
  timeout: integer({ default: 1, min: 1, max: 99, about: "initial election timeout, in ticks" }),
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
  epochs: integer({ default: 12, min: 2, max: 99, about: "number of epochs; only seeded bugs exhaust them" }),
  counted: choice({
    default: "from-the-first",
    of: ["from-the-first", "from-the-lowest"],
    about: "whether epochs count from the first one or from the lowest one still known, which makes a duel a cycle",
  }),
  bug: choice({ default: "none", of: ["none", ...(Object.keys(bugs) as BugName[])], about: "a seeded bug" }),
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
}: Omit<Options, "values" | "epochs" | "counted" | "bug">): number {
  const firstPatient = Math.max(1, Math.floor(Math.log2((2 * delay) / timeout)) + 1);
  return gone === "nobody" && stops === "nobody" ? firstPatient : firstPatient + 1;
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
  ],
  build(options) {
    const { delay, epochs, gone, stops, counted, bug } = options;
    const rules = bug === "none" ? soundRules : { ...soundRules, ...bugs[bug].breaks };
    const isLoop = counted === "from-the-lowest";
    const one = server({
      ...options,
      servers: SERVERS,
      isGone: (index) => gone === `${index}`,
      mayStop: (index) => stops === `${index}`,
      rules,
    });
    const system = actorSystem({
      nodes: { server: Array.from({ length: SERVERS }, () => one) },
      network: within(delay, bag({ noop: "leave" })),
      observers: { progress },
      bounds: { epochs },
      show: shown,
    });
    const view = viewOf({ ...options, enough: enoughEpochs(options) });
    return {
      system: isLoop ? withClock(system, (state) => recounted(state, SERVERS, rules)) : withClock(system),
      view,
      properties: over<ElectionState, ElectionView>(view, [
        isLoop ? aValueIsChosenAtLast : electionsComeToAnEnd,
        progressIsPossible,
        aValueIsChosen,
        twoProposersActive,
      ]),
      idle: stops === "nobody" ? ["server: stops"] : [],
      startsFrom: gone === "nobody" ? undefined : `the crash of server ${gone}`,
    };
  },
});

export default leaderElection;
