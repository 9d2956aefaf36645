/** Each rule of the history of `replicatedStateMachine`, and an edit that removes it. */
import type { CaughtByTest } from "./fault.ts";

const RULES: readonly (readonly [what: string, right: string, wrong: string])[] = [
  ["a decision may change", "sameValue(earlier, ids) ? history :", "earlier ? history :"],
  [
    "a replica may execute another request than was decided",
    "isExecution && fact.id !== undefined &&",
    "isExecution && fact.id === Symbol() &&",
  ],
  ["anything may be decided", "ids.find((each) => !submitted.has(each))", "ids.find(() => false)"],
  ["a slot may be skipped", "if (first === expected) return", "if (first >= expected) return"],
  ["a slot may be executed again", "if (first === expected) return this", "if (first <= expected) return this"],
  ["an undecided slot may be executed", "?? (early && this.tooEarly(history, early))", ""],
  ["a late decision is refused", "if (lateDecisions || this", "if (this"],
  [
    "a waiting claim is never checked",
    "history.waiting.reduce((each, claim) => this.claimed(each, claim), emptied)",
    "emptied",
  ],
  ["any reply is right", "if (sameValue(fact.reply, execution.reply))", "if (execution)"],
  [
    "a request that nobody made may be answered",
    'fact.type === "answered" && !history.submitted.has(fact.id)',
    'fact.type === "answered" && false',
  ],
  ["any state is right", "if (sameValue(fact.state, state)) return undefined;", "return undefined;"],
  [
    "a duplicate may always be executed",
    'this.settings.without.includes("exactly-once") && isExplainedBy',
    "isExplainedBy",
  ],
  ["a duplicate may never be executed", "&& isExplainedBy(() => true)", "&& false"],
  [
    "a snapshot is not compared",
    "this.claimed(this.saved(history, fact, node), { node, fact })",
    "this.saved(history, fact, node)",
  ],
  [
    "a state goes unchecked without its guarantee",
    'includes(own) ? "in-order-execution" : own',
    "includes(own) ? own : own",
  ],
  ["restoring does not move a replica", 'type === "restored" && { next', "false && { next"],
  ["a snapshot moves a replica back or forth", '...(type === "restored" && {', "...(true && {"],
  ["a node without a snapshot gets no hint", 'snapshots === "own" && !covered.has(node)', "false"],
  ["a node may discard beyond its snapshot", "before > this.slotOf(covered, node) &&", "false &&"],
  [
    "a slot may be discarded that no snapshot covers",
    ".every((next) => next < before)",
    ".every(() => false) && covered.size > 0",
  ],
  ["a minority of snapshots is enough", "before > released &&", "false &&"],
  ["half of the snapshots are enough", "[replicas >> 1]", "[(replicas - 1) >> 1]"],
  ["a replaced disk keeps its snapshot", "covered: forgotten(covered)", "covered"],
  ["a replaced disk keeps its position", "next: forgotten(next)", "next"],
  ["a replaced disk still lacks what it discarded", "kept: forgotten(kept)", "kept"],
  ["a smaller discard brings slots back", "if (fact.before <= this.slotOf(history.kept, node)) return history;", ""],
  ["one slot is a witness of order", "fact.slot > this.settings.firstSlot ?", "fact.slot >= this.settings.firstSlot ?"],
  ["two commands may share an id", "history.submitted.has(id) && !sameValue", "false && !sameValue"],
  [
    "the program gets a forged request",
    "if (this.lacksCommand(history)) return { ...history, waiting: postponed() };",
    "",
  ],
];

export const stateMachineFaults: readonly CaughtByTest[] = RULES.map(([what, right, wrong]) => ({
  what: `replicatedStateMachine: ${what}`,
  file: "properties/state-machine/history.ts",
  right,
  wrong,
  test: "test/properties/state-machine.test.ts",
}));
