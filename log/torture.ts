/** A replicated log as a torturable system: calls of its clients, and the check that the replies are linearizable. */
import { performance } from "node:perf_hooks";
import { clearTimeout, setTimeout } from "node:timers";
import { SynodError } from "synod";
import type { Torturable, Usage, Used } from "synod/host";
import { judgeHistory, type SequentialObject, type TimedOperation } from "synod/properties";
import type { Call } from "./checkable.ts";
import { type Client, connect } from "./client.ts";
import { type Commands, commandText, programOf, type ReplicatedLog, replyIn } from "./log.ts";
import { journalsOf, serve } from "./serve.ts";

export interface TorturableOptions<All> {
  /** Returns the next call of a client. `random` returns numbers from 0 to below 1, the same for the same seed. */
  readonly call: (random: () => number) => Call<All>;
  /** The independent part of the state that a call reads or changes. Parts are judged one by one, which is faster. */
  readonly partOf?: (call: Call<All>) => string;
}

/** The number of calls after which a new client replaces one. */
const CALLS = 20;
/** Milliseconds to wait for the last replies, with all servers running again. */
const PATIENCE = 30_000;
/** The most seconds to judge the replies. */
const JUDGING = 60;

/** Returns the system for `synod torture`. `synod follow` can read its journals with it, too. */
export function torturable<State, All extends Commands<State>>(
  log: ReplicatedLog<State, All>,
  { call, partOf }: TorturableOptions<All>,
): Torturable {
  const object = objectOf(log, partOf);
  return {
    ...journalsOf(log),
    serve: (options) => serve(log, options),
    async use({ servers, clients, signal }: Usage): Promise<Used> {
      const history = (await Promise.all(clients.map(operationsOf))).flat();
      const times = history.flatMap(({ invokedAt, returnedAt }) => (returnedAt ? [returnedAt - invokedAt] : []));
      return {
        requests: history.length,
        unanswered: history.length - times.length,
        slowest: times.reduce((most, each) => Math.max(most, each), 0) / 1000,
        judge: () => judged(history, object),
      };

      async function operationsOf(random: () => number, number: number): Promise<TimedOperation<Call<All>, unknown>[]> {
        let client = connect(log, { servers });
        const operations: TimedOperation<Call<All>, unknown>[] = [];
        let isClosed = false;
        const close = () => {
          isClosed = true;
          return client.close();
        };
        let patience: NodeJS.Timeout | undefined;
        signal.addEventListener("abort", () => {
          patience = setTimeout(close, PATIENCE);
        });
        while (!signal.aborted) {
          const next = call(random);
          const operation = { client: `client ${number}`, call: next, invokedAt: performance.now() };
          const result = await resultOf(client, next);
          operations.push(isClosed ? operation : { ...operation, result, returnedAt: performance.now() });
          if (operations.length % CALLS > 0 || signal.aborted) continue;
          const members = [...servers.keys()];
          // With fewer members the system would not survive the loss of one.
          while (members.length > 3) members.splice(Math.floor(members.length * random()), 1);
          if (servers.length > 3) await client.members(members).catch(() => undefined);
          await client.close();
          client = connect(log, { servers });
        }
        clearTimeout(patience);
        await close();
        return operations;
      }
    },
  };
}

/** Returns a reply, or the error of a command. Throws SYN006 if there is no such command. */
async function resultOf<All>(client: Client<All>, [name, ...args]: Call<All>): Promise<unknown> {
  const run = (client as Readonly<Record<PropertyKey, unknown>>)[name];
  if (typeof run !== "function") throw new SynodError("badDefinition", `there is no command ${String(name)}`);
  return await run(...args).catch(({ message }: Error) => ({ error: message }));
}

function judged<State, Operation>(
  history: readonly TimedOperation<Operation, unknown>[],
  object: SequentialObject<State, Operation, unknown>,
): ReturnType<Used["judge"]> {
  const found = judgeHistory(history, object, { time: JUDGING });
  if (found.verdict === "linearizable") return { verdict: "holds", message: "the replies are those of one machine" };
  if (found.verdict === "not linearizable") return { verdict: "violated", message: found.message };
  return { verdict: "unknown", message: `the limit on ${found.limit} was reached before the replies were judged` };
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
