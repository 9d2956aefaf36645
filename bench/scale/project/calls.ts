/** The rows that go through the API and fast-check. `node calls.ts NAME SIZE` makes one call and prints its verdict. */
import * as fc from "fast-check";
import { type Checkable, check, conforms, type Platform, type Run, scenario, schedules, shrink, simulate } from "synod";
import { judgeHistory, register } from "synod/properties";
import { createNode, view } from "./implementation.ts";
import { relay, type ServerSettings } from "./relay.ts";
import { ring } from "./ring.ts";

const USUAL = { servers: 3, preload: 0, bugAt: 0 };

async function simulateAndShrink(model: Checkable, depth: number): Promise<string> {
  const [failure] = (await simulate(model, { runs: 20, seed: 1, depth })).failures;
  if (failure === undefined) return "no-failure";
  const shrunk = await shrink(model, failure.counterexample);
  return shrunk === undefined ? "not reproduced" : `shrunk to ${shrunk.steps.length} steps`;
}

/** The implementation has the bug of the settings, and the model has none. */
function testConformance(host: "object" | "process", changed: Partial<ServerSettings>, runs: number): Promise<string> {
  const settings = { ...USUAL, ...changed };
  const requests = settings.bugAt || 10;
  const implementation =
    host === "object"
      ? { create: ({ send }: Platform) => createNode(settings, send) }
      : { command: [process.execPath, "implementation.ts", JSON.stringify(settings)] };
  const model = relay({ ...settings, requests, bugAt: 0 });
  return conforms(
    model,
    { role: "server", view, ...implementation },
    { runs, depth: Math.max(300, 10 * requests) },
  ).then(
    () => "conforms",
    ({ code, message }) => `${code}: ${message}`,
  );
}

/** Five clients use one register, and at most three calls overlap. The first `lost` writes never return. */
function judgeCalls(count: number, lost: number): string {
  const write = (value: string) => ({ kind: "write", value }) as const;
  const timedOut = Array.from({ length: lost }, (_, at) => ({
    client: `lost ${at}`,
    call: write(`lost ${at}`),
    invokedAt: 0,
  }));
  const answered = Array.from({ length: count }, (_, at) => ({
    client: `client ${at % 5}`,
    invokedAt: at + 1,
    returnedAt: at + 3.5,
    ...(at % 2 === 0
      ? { call: write(String(at)), result: { kind: "written" } as const }
      : { call: { kind: "read" } as const, result: { kind: "read", value: String(at - 1) } as const }),
  }));
  return judgeHistory([...timedOut, ...answered], register("")).verdict;
}

const checkSchedules = <State>(model: Checkable<State>, predicate = (run: Run<State>) => run.holds) =>
  fc.assert(fc.property(schedules(model), predicate), { numRuns: 10, seed: 1 }).then(() => "no-failure", String);

const CALLS: Readonly<Record<string, (size: number) => string | Promise<string>>> = {
  check: async (hops) => (await check(ring({ hops, switches: 7 }))).verdict,
  simulate: async (hops) => (await simulate(ring({ hops }), { runs: 100, seed: 1, depth: hops })).verdict,
  shrink: (requests) => simulateAndShrink(relay({ requests, bugAt: requests }), 10 * requests),
  "shrink-unrelated": (hops) => simulateAndShrink(ring({ hops, bugAt: hops, switches: 1 }), 10 * hops),
  scenario(hops) {
    const lines = Array.from({ length: hops }, (_, at) => `peer ${at % 3} -> peer ${(at + 1) % 3} token`);
    return `${scenario(ring({ hops }), lines.join("\n")).steps.length} steps`;
  },
  conforms: (preload) => testConformance("object", { preload }, 100),
  "conforms-servers": (servers) => testConformance("object", { servers }, 20),
  "conforms-fails": (bugAt) => testConformance("object", { bugAt }, 20),
  "conforms-process": (runs) => testConformance("process", {}, runs),
  "conforms-process-fails": (bugAt) => testConformance("process", { bugAt }, 20),
  history: (calls) => judgeCalls(calls, 0),
  "history-lost": (calls) => judgeCalls(calls, 1),
  "history-timeouts": (lost) => judgeCalls(1000, lost),
  "schedules-servers": (servers) => checkSchedules(relay({ servers, requests: 10 })),
  "schedules-log": (preload) => checkSchedules(relay({ preload, requests: 10 })),
  "schedules-violation": (requests) => checkSchedules(relay({ requests, bugAt: requests })),
  "schedules-predicate": (hops) => checkSchedules(ring({ hops: 2 * hops }), ({ events }) => events.length < hops),
};

const [name = "", size] = process.argv.slice(2);
console.log(await CALLS[name]?.(Number(size)));
