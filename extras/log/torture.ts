/** Adapts a replicated log for `synod torture` by generating client calls and checking them for linearizability. */
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";
import { SynodError } from "synod";
import type { Host, Torturable, Usage, Used } from "synod/host";
import { judgeHistory, type SequentialObject, type TimedOperation } from "synod/properties";
import type { Call } from "./checkable.ts";
import { type Client, connect } from "./client.ts";
import { type Command, type Commands, commandText, programOf, type ReplicatedLog, replyIn } from "./log.ts";
import { journalsOf, serve } from "./serve.ts";

/** Options for `torturable`. */
export interface TorturableOptions<All> {
  /** Generates a client's next call. `random` returns numbers in [0, 1) that are determined by the seed. */
  readonly call: (random: () => number) => Call<All>;
  /** Names the independent part of the state that a call accesses. Checking each part separately is faster. */
  readonly partOf?: (call: Call<All>) => string;
  /**
   * The number of bytes of filler that the servers keep beside the state, to make snapshots large. The journals then
   * grow quickly. Defaults to 0.
   */
  readonly ballast?: number;
}

/** Each client is replaced by a new one after this many calls. */
const CALLS = 20;
/** How many milliseconds to wait for the last replies once all servers are running again. */
const DRAIN_TIMEOUT = 30_000;
/** The time limit for the linearizability check, in seconds. */
const CHECK_SECONDS = 60;
/** The length of each string in the ballast. */
const PIECE = 10_000;

/**
 * Returns a system for `synod torture`. The same system lets `synod follow` validate the journals.
 *
 * With four servers or more, three are members, and each departing client changes the membership. With three or more,
 * one server at a time loses its directory, or gets a truncated journal or a zeroed tail. It must refuse to start with
 * the damage, and recover in an empty directory. The lost journals are validated too, except for their messages that
 * arrive after those of the replacement.
 */
export function torturable<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  { call, partOf, ballast = 0 }: TorturableOptions<All>,
): Torturable {
  const object = objectOf(log, partOf);
  if (!Number.isInteger(ballast) || ballast < 0)
    throw new SynodError("badParameter", `\`ballast\` must be a number of bytes, not ${ballast}`);
  // Clients need the servers' definition too, or they would be taken for those of another log.
  const served = ballast === 0 ? log : (withBallast(log, ballast) as unknown as typeof log);
  return {
    ...serversOf(served),
    // With fewer servers there is only one member.
    recovery: { fewestServers: 3, isComplete: (server: Host) => server.metrics().unheard === 0 },
    async use({ servers, clients, signal }: Usage): Promise<Used> {
      const history = (await Promise.all(clients.map(operationsOf))).flat();
      const times = history.flatMap(({ invokedAt, returnedAt }) => (returnedAt ? [returnedAt - invokedAt] : []));
      return {
        requests: history.length,
        unanswered: history.length - times.length,
        slowest: times.reduce((most, each) => Math.max(most, each), 0) / 1000,
        judge: () => verdictOn(history, object),
      };

      async function operationsOf(random: () => number, number: number): Promise<TimedOperation<Call<All>, unknown>[]> {
        let client = connect(served, { servers });
        const operations: TimedOperation<Call<All>, unknown>[] = [];
        let isClosed = false;
        const close = () => {
          isClosed = true;
          return client.close();
        };
        let drainTimer: NodeJS.Timeout | undefined;
        signal.addEventListener("abort", () => {
          drainTimer = setTimeout(close, DRAIN_TIMEOUT);
        });
        while (!signal.aborted) {
          const next = call(random);
          const operation = { client: `client ${number}`, call: next, invokedAt: performance.now() };
          const result = await resultOf(client, next);
          operations.push(isClosed ? operation : { ...operation, result, returnedAt: performance.now() });
          if (operations.length % CALLS > 0 || signal.aborted) continue;
          const members = [...servers.keys()];
          // Keep three members, the minimum that survives the loss of one.
          while (members.length > 3) members.splice(Math.floor(members.length * random()), 1);
          if (servers.length > 3) await client.members(members).catch(() => undefined);
          await client.close();
          client = connect(served, { servers });
        }
        clearTimeout(drainTimer);
        await close();
        return operations;
      }
    },
  };
}

function serversOf<State, All extends Commands<State>>(log: ReplicatedLog<State, All>): Torturable {
  return { ...journalsOf(log), serve: (options) => serve(log, options) };
}

interface Ballasted<State> {
  readonly ballast: readonly string[];
  readonly own: State;
}

/** Returns a log with the same commands and replies, whose state also holds filler that no command touches. */
function withBallast<State>(
  { initial, commands }: ReplicatedLog<State, Commands<State>>,
  bytes: number,
): ReplicatedLog<Ballasted<State>, Commands<Ballasted<State>>> {
  // The pieces differ, so that trace validation notices a snapshot whose parts arrive in the wrong order.
  const ballast = Array.from({ length: Math.ceil(bytes / PIECE) }, (_, at) => "".padEnd(PIECE, `${at} `));
  const wrapped =
    (command: Command<State>): Command<Ballasted<State>> =>
    (before, ...args) => {
      const result = command(before.own, ...args);
      if (result?.state === undefined) return result as { readonly reply?: unknown };
      return { ...result, state: { ...before, own: result.state } };
    };
  return {
    initial: { ballast, own: initial },
    commands: Object.fromEntries(Object.entries(commands).map(([name, command]) => [name, wrapped(command)])),
  };
}

/** Returns the reply to a call, or the command's error. Throws SYN006 if the command does not exist. */
async function resultOf<All>(client: Client<All>, [name, ...args]: Call<All>): Promise<unknown> {
  const run = (client as Readonly<Record<PropertyKey, unknown>>)[name];
  if (typeof run !== "function") throw new SynodError("badDefinition", `there is no command ${String(name)}`);
  return await run(...args).catch(({ message }: Error) => ({ error: message }));
}

function verdictOn<State, Operation>(
  history: readonly TimedOperation<Operation, unknown>[],
  object: SequentialObject<State, Operation, unknown>,
): ReturnType<Used["judge"]> {
  const found = judgeHistory(history, object, { time: CHECK_SECONDS });
  if (found.verdict === "linearizable") return { verdict: "holds", message: "the history is linearizable" };
  if (found.verdict === "not linearizable") return { verdict: "violated", message: found.message };
  return {
    verdict: "unknown",
    message: `the limit on ${found.limit} was reached before the history was fully checked`,
  };
}

function objectOf<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  partOf: TorturableOptions<All>["partOf"],
): SequentialObject<unknown, Call<All>, unknown> {
  const { initial, apply } = programOf(log);
  return {
    initial,
    apply(before, [name, ...args]) {
      const { state, reply } = apply(before, commandText(String(name), args));
      const { value, error } = replyIn(reply);
      return { state, result: error === undefined ? value : { error } };
    },
    show: ([name, ...args], result) => `${String(name)} ${JSON.stringify(args)} → ${JSON.stringify(result)}`,
    ...(partOf && { partOf }),
  };
}
