/** Compares a random service with a reference model in which requests and replies are separate, delayed messages. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { alwaysEventually, canonicalText, check, eventually, type System } from "synod";
import { listEnabledSteps } from "../../../src/modelling/trace/interpret.ts";
import { naive } from "../../oracle/naive.ts";
import { evaluateLiveness } from "../../oracle/runs.ts";
import { fingerprint } from "../../search/engine/fingerprint.ts";
import { type Memory, PlainCalls, type Plan } from "./plain-calls.ts";
import { systemOf } from "./random-services.ts";

const MOST_STATES = 3_000;
/**
 * The state of a flow is the history of its results, whereas the reference keeps one variable. A service can therefore
 * have far more states than its reference, and needs a limit of its own.
 */
const MOST_SERVICE_STATES = 3_000;

/** Returns the observable behaviour: the memory of every process and its transitions. */
function seenIn(system: System<Memory>): { readonly seen: Set<string>; readonly isComplete: boolean } {
  const seen = new Set<string>();
  const textOf = (values: readonly unknown[]) =>
    JSON.stringify(system.state((at, part) => (part ? part.of(values[at]) : values[at])));
  const states = new Map(system.initial.map((values) => [canonicalText(values), values]));
  for (const values of states.values()) {
    if (states.size > MOST_SERVICE_STATES) return { seen, isComplete: false };
    const before = textOf(values);
    seen.add(before);
    for (const { after } of listEnabledSteps(system, values)) {
      states.set(canonicalText(after), after);
      seen.add(`${before} ${textOf(after)}`);
    }
  }
  return { seen, isComplete: true };
}

export async function comparedWithPlain(plan: Plan): Promise<void> {
  const graph = new PlainCalls(plan).graph(MOST_STATES);
  if (graph === undefined) return fc.pre(false);
  const views = new Map([...graph].map(([text, { view }]) => [text, JSON.stringify(view)]));
  const expected = new Set(views.values());
  for (const [text, { happenings }] of graph)
    for (const { to } of happenings) if (to !== undefined) expected.add(`${views.get(text)} ${views.get(to)}`);
  const isStep = (text: string) => {
    const [before, after] = text.split(" ");
    return after === undefined || before !== after;
  };
  const sorted = (texts: Iterable<string>) => [...texts].filter(isStep).sort();
  const { seen, isComplete } = seenIn(systemOf(plan).fresh("trusting"));
  // A partial search can show behaviour that the reference lacks, but it does not count as a case.
  const unexpected = sorted(seen).filter((text) => !expected.has(text));
  assert.deepEqual(unexpected, []);
  fc.pre(isComplete);
  assert.deepEqual(sorted(seen), sorted(expected));

  // With timers, liveness depends on whether consecutive calls share the same timer.
  if (plan.timeouts > 0) return;
  const toss = fingerprint(JSON.stringify(plan).length);
  const isMet = ({ servers, callers }: Memory) => fingerprint(toss, JSON.stringify([servers, callers])) % 3 === 0;
  const promise = { isMet: isMet as never, isExempt: () => false, upTo: [] };
  const properties = [eventually("eventually", isMet), alwaysEventually("always", isMet)];
  const model = { name: "random", parameters: {}, system: systemOf(plan), properties };
  const { distinct, properties: found } = await check(model);
  // Whether a liveness property holds vacuously depends on the steps, which differ between the two models.
  const areBroken = [promise, { ...promise, from: () => true }].map(
    (each) => evaluateLiveness(graph, each) === "violated",
  );
  assert.deepEqual(
    found.map(({ status }) => status === "violated"),
    areBroken,
  );
  assert.equal(distinct, naive(systemOf(plan)).distinct);
}
