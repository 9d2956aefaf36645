// Runs random handlers, written in ordinary JavaScript, both on a plain object and through Synod. The results must be
// equal, or Synod must report why they are not.

import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { actorSystem, always, bag, canonicalText, check, defineNode, SynodError } from "synod";
import { expect, test } from "vitest";

const IDLE = Object.freeze({ id: 0, tries: 0 });

const initial = () => ({
  jobs: [{ id: 1, tries: 0 }],
  running: { id: 1, tries: 0 },
  log: [] as unknown[],
  voters: new Set(["b"]),
  saved: new Set(["b"]),
  match: new Map([["b", 2]]),
  votes: {} as Record<string, number | undefined>,
  out: [] as unknown[],
  step: 0,
});

type State = ReturnType<typeof initial>;
type Statement = (self: State, name: string, n: number) => unknown;

const writes: Record<string, Statement> = {
  "push an object": (self, _, n) => self.jobs.push({ id: n + 1, tries: 0 }),
  "push a field": (self) => self.running.id !== 0 && self.jobs.push(self.running),
  shift: (self) => self.jobs.shift(),
  splice: (self, _, n) => self.jobs.splice(n, 1),
  sort: (self) => self.jobs.sort((a, b) => b.id - a.id),
  reverse: (self) => self.log.reverse(),
  filter: (self) => (self.jobs = self.jobs.filter((job) => job !== self.running)),
  "map with a spread": (self) => (self.jobs = self.jobs.map((job) => ({ ...job, tries: 0 }))),
  alias: (self, _, n) => (self.running = self.jobs[n] ?? self.running),
  "copy by spread": (self) => (self.running = { ...self.running }),
  "copy by JSON": (self) => (self.jobs = JSON.parse(JSON.stringify(self.jobs))),
  "clone an array": (self) => (self.jobs = structuredClone(self.jobs)),
  "use a constant": (self) => (self.running = IDLE),
  "change a field": (self) => self.running.id !== 0 && self.running.tries++,
  "change each": (self) => self.jobs.forEach((job) => void job.tries++),
  "assign by index": (self, name, n) => (self.log[n] = name),
  "delete by index": (self, _, n) => delete self.log[n],
  "set the length": (self, _, n) => (self.log.length = n),
  "spread an array": (self) => (self.log = [...self.log]),
  "add to a Set": (self, name) => self.voters.add(name),
  "delete from a Set": (self, name) => self.voters.delete(name),
  "alias a Set": (self) => (self.saved = self.voters),
  "copy a Set": (self) => (self.saved = new Set(self.voters)),
  "clone a Set": (self) => (self.saved = structuredClone(self.voters)),
  "clone a Map": (self) => (self.match = structuredClone(self.match)),
  "set in a Map": (self, name, n) => self.match.set(name, n),
  "set a key": (self, name, n) => (self.votes[name] = n),
  "set a key to undefined": (self, name) => (self.votes[name] = undefined),
  "delete a key": (self, name) => delete self.votes[name],
  "spread an object": (self, name) => (self.votes = { [name]: 9, ...self.votes }),
};

const reads: Record<string, Statement> = {
  includes: ({ jobs, running }) => jobs.includes(running),
  indexOf: ({ jobs, running }) => jobs.indexOf(running),
  "===": ({ jobs }) => jobs[0] === jobs[1],
  "=== a constant": ({ running }) => running === IDLE,
  every: ({ log }) => log.every((entry) => entry !== undefined),
  "count by filter": ({ log }) => log.filter(() => true).length,
  join: ({ log }) => log.join(),
  in: ({ votes }, name) => name in votes,
  "Object.keys": ({ votes }) => Object.keys(votes).length,
  "Object.entries": ({ votes }, _, n) => Object.entries(votes)[n]?.[0],
  "sorted entries": ({ votes }) => Object.entries(votes).sort().join(),
  "JSON.stringify": ({ votes }) => JSON.stringify(votes),
  "member by position": ({ voters }, _, n) => [...voters][n],
  "sorted members": ({ voters }) => [...voters].sort().join(),
  "value by position": ({ match }, _, n) => [...match.values()][n],
  has: ({ saved }, name) => saved.has(name),
  "isDeepStrictEqual of Sets": ({ voters }) => isDeepStrictEqual(voters, new Set(["b"])),
  "isDeepStrictEqual of objects": ({ jobs, running }) => isDeepStrictEqual(jobs[0], running),
  union: ({ voters, saved }) => voters.union(saved).size,
};

const statement = fc.record({
  idiom: fc.oneof(
    { weight: 3, arbitrary: fc.constantFrom(...Object.keys(writes)) },
    { weight: 1, arbitrary: fc.constantFrom(...Object.keys(reads)) },
  ),
  name: fc.constantFrom("a", "b", "c", "d"),
  n: fc.nat(2),
});

type Program = readonly (readonly { idiom: string; name: string; n: number }[])[];

const programs = fc.array(fc.array(statement, { minLength: 1, maxLength: 4 }), { minLength: 2, maxLength: 8 });

function runHandler(self: State, program: Program): void {
  for (const { idiom, name, n } of program[self.step] ?? []) {
    if (idiom in writes) writes[idiom]?.(self, name, n);
    else self.out.push(reads[idiom]?.(self, name, n) ?? null);
  }
  self.step++;
}

function onPlainData(program: Program): string {
  const self = initial();
  while (self.step < program.length) runHandler(self, program);
  return canonicalText(self);
}

/** Returns the final state, or undefined if Synod reports that the handlers may behave differently. */
async function throughSynod(program: Program): Promise<string | undefined> {
  const next = { enabled: ({ step }: State) => step < program.length, run: (self: State) => runHandler(self, program) };
  const node = defineNode<State, never>({ name: "node", initial, on: {}, actions: { next } });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
  let last = "";
  const watch = always<ReturnType<typeof system.state>>("watch", ({ nodes }) => {
    if (nodes.node[0]?.step === program.length) last = canonicalText({ ...nodes.node[0] });
    return undefined;
  });
  try {
    const { warnings = [] } = await check({ name: "idioms", parameters: {}, system, properties: [watch] });
    return warnings.length > 0 ? undefined : last;
  } catch (thrown) {
    if (thrown instanceof SynodError && ["SYN012", "SYN013"].includes(thrown.code)) return undefined;
    throw thrown;
  }
}

test("random handlers behave as on plain data, or Synod reports why not", { timeout: 600_000 }, async () => {
  const numRuns = 60;
  let equal = 0;
  const property = fc.property(programs, async (program) => {
    const found = await throughSynod(program);
    if (found === undefined) return;
    expect(found).toBe(onPlainData(program));
    equal++;
  });
  await fc.assert(property, { numRuns, seed: 46 });
  // A checker that reported every program would pass too.
  expect(equal).toBeGreaterThan(numRuns / 2);
  expect(equal).toBeLessThan(numRuns);
});
