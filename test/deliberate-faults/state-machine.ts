/** Each rule of `replicatedStateMachine`, and an edit that removes it. */
import type { CaughtByTest } from "./fault.ts";

type Rule = readonly [what: string, right: string, wrong: string];

const RULES: Readonly<Record<string, readonly Rule[]>> = {
  "guarantees/agreement.ts": [
    ["a decision may change", "held === undefined || sameValue(held, ids)", "true"],
    [
      "a replica may execute another request than was decided",
      "const conflict = id === undefined",
      "const conflict = true",
    ],
    ["an execution behind a gap may contradict its decision", " ?? findWaitingConflict(history)", ""],
    ["two executions of an undecided slot may differ", "contents.set(fact.slot, toIds(fact.id));", ""],
    ["replicas may disagree on a refusal", "if (isDuplicate || listed", "if (true || listed"],
    ["replicas must agree on refusing a duplicate", "if (isDuplicate || listed", "if (listed"],
    ["a request may be refused in a slot that does not hold it", "if (undecidedId !== undefined)", "if (false)"],
  ],
  "guarantees/integrity.ts": [
    ["anything may be decided", "ids.some(isUnsubmitted)", "false"],
    ["two commands may share an id", "submitted.has(id) && !isSame", "false"],
  ],
  "guarantees/in-order-execution.ts": [
    ["a slot may be skipped", "if (first === expected) return history;", "if (first >= expected) return history;"],
    [
      "a slot may be executed again",
      "if (first === expected) return history;",
      "if (first <= expected) return history;",
    ],
    ["an undecided slot may be executed", ' ?? findUndecidedSlot(history, "in-order-execution", context)', ""],
    [
      "the state of a replica that is out of order is not compared",
      "{ node, fact, order })",
      "{ node, fact: { ...fact, slot: 99 } })",
    ],
    ["a replica may not execute in its own order", "{ node, fact, order })", "{ node, fact })"],
  ],
  "guarantees/exactly-once.ts": [
    ["replicas may diverge in undecided slots", "? findDivergence(history)", "? undefined"],
    ["a late decision is refused", "return lateDecisions;", "return false;"],
    ["an answered request may stay undecided", 'if (reply?.fact.type !== "answered" ||', "if (true ||"],
    [
      "a duplicate may always be executed",
      "if (differences.includes(undefined))",
      "if (differences.includes(undefined) || claims.some((claim) => isResultOfDuplicates(machine, history, claim)))",
    ],
    ["any reply is right", "if (sameValue(reply, execution.reply))", "if (execution)"],
    ["a request that nobody made may be answered", 'return "unsubmitted";', 'return "undecided";'],
    ["a read need not see an answered write", "executions.indexOf(execution) + 1", "executions.indexOf(execution)"],
  ],
  "guarantees/gc-safety.ts": [
    [
      "a snapshot is not compared",
      "addClaim({ ...history, covered, released }, { node, fact })",
      "{ ...history, covered, released }",
    ],
    ["an older snapshot takes the place of a newer one", 'const newest = type === "restored"', "const newest = true"],
    [
      "a snapshot survives a restart that does not find it",
      'const newest = type === "restored"',
      "const newest = false",
    ],
    ["a node without a snapshot gets no hint", 'snapshots === "own" && !covered.has(node)', "false"],
    ["a node may discard beyond its snapshot", "before > getSlot(covered, node, settings) &&", "false &&"],
    [
      "a slot may be discarded that no snapshot covers",
      ".every((end) => end < before)",
      ".every(() => false) && covered.size > 0",
    ],
    ["a minority of snapshots is enough", "before > released &&", "false &&"],
    ["half of the snapshots are enough", "[replicas >> 1]", "[(replicas - 1) >> 1]"],
    ["a replaced disk keeps its snapshot", "covered: reset(history.covered), ", ""],
    ["a replaced disk still lacks what it discarded", ", kept: reset(history.kept)", ""],
    [
      "a smaller discard brings slots back",
      "if (fact.before <= getSlot(history.kept, node, settings)) return history;",
      "",
    ],
  ],
  "guarantees/no-stale-reads.ts": [
    ["a read need not see a reply that waits for its decision", "answered.sort()", "[]"],
    ["a read need not see what an earlier read has seen", "fact.id, position);", "fact.id, 0);"],
    ["a read may be stale", "at >= floor && ", ""],
    ["a read may see a later request", "later < 0 ? executions", "true ? executions"],
  ],
  "guarantees/rules.ts": [
    [
      "a waiting claim is never checked",
      "checkWaitingClaims(dispatchFact(before, fact, node, context), context)",
      '(fact.type === "decided" ? (each) => each : checkWaitingClaims)(dispatchFact(before, fact, node, context), context)',
    ],
    ["restoring does not move a replica", "resumeAt(history, node, fact.next, settings)", "history"],
    [
      "a snapshot moves a replica back or forth",
      "observeSnapshot(history,",
      "observeSnapshot(resumeAt(history, node, fact.next, settings),",
    ],
    ["a replaced disk keeps its position", "resumeAt(history, node, settings.firstSlot, settings)", "history"],
    ["one slot is a witness of order", "slot > settings.firstSlot ?", "slot >= settings.firstSlot ?"],
    [
      "the program gets a forged request",
      "history.waiting.length === 0 || lacksCommand(history, context.settings)",
      "history.waiting.length === 0",
    ],
  ],
  "guarantees/reporting.ts": [
    [
      "a state goes unchecked without its guarantee",
      "[kind].find((each) => !without.includes(each))",
      "[kind].slice(0, 1).find((each) => !without.includes(each))",
    ],
  ],
  "state-machine/states.ts": [
    ["any state is right", "if (sameValue(fact.state, state)) return undefined;", "return undefined;"],
    ["a duplicate may never be executed", "claim, () => true);", "claim, () => true) && false;"],
  ],
  "state-machine/sequential.ts": [
    ["a read in a slot changes the state", "if (reads?.open.has(id) || reads?.closed.has(id)) continue;", ""],
    ["a refused request is executed", "refused?.get(slot)?.includes(id) || ", ""],
    ["a reply may come before a refusal is ruled out", "(refused?.has(slot) ?? true)", "true"],
    ["a write may be submitted as a read", "if (sameValue(result.state, state)) return", "return"],
  ],
  "state-machine/reads.ts": [
    ["a retry of a read raises what it must see", "if (reads.open.has(id)) return reads;", ""],
    [
      "a read that reuses an id need not see anything",
      "if (reads.open.has(id)) return reads;",
      "if (findRead(reads, id)) return reads;",
    ],
  ],
  "state-machine/storage.ts": [
    ["a truncation loses nothing", "slot < fact.from", "true"],
    ["any entry counts as a copy", "sameValue(entries.get(slot), decided.get(slot))", "entries.has(slot)"],
    ["a snapshot does not count as a copy", "slot < covered ||\n", "\n"],
    ["a discarded slot that no snapshot covers counts as a copy", " && disks.values().some(covers)", ""],
    [
      "a snapshot that a restart does not find counts as a copy",
      "covered: fact.next }",
      "covered: Math.max(disk.covered, fact.next) }",
    ],
    ["a discarded slot counts as a copy without gc-safety", 'snapshots === "own" ? 0', "false ? 0"],
    ["a replaced disk is blamed on the protocol", "former !== undefined && keeps(former)", "false"],
    ["one copy less than a quorum is enough", "=> keepers.length < quorum)", "=> keepers.length < quorum - 1)"],
    ["an entry may be decided without a quorum", "if (unstored === undefined) return", "return"],
  ],
};

const TERMINATION_RULES: typeof RULES = {
  "state-machine/requests.ts": [["termination ignores a repeated read", " && !fact.readOnly", ""]],
  "guarantees/termination.ts": [["termination accepts the refusal of a duplicate", "slots.every(", "slots.some("]],
};

const caughtBy = (test: string, rulesByFile: typeof RULES): CaughtByTest[] =>
  Object.entries(rulesByFile).flatMap(([file, rules]) =>
    rules.map(([what, right, wrong]) => ({
      what: `replicatedStateMachine: ${what}`,
      file: `properties/${file}`,
      right,
      wrong,
      test,
    })),
  );

export const stateMachineFaults: readonly CaughtByTest[] = [
  ...caughtBy("test/properties/state-machine.ci.test.ts", RULES),
  ...caughtBy("test/properties/termination.ci.test.ts", TERMINATION_RULES),
];
