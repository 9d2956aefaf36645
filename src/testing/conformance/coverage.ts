/**
 * Counts the steps that a conformance test (conforms.ts) has given to an implementation. From the counts, it builds the
 * summary of a passing test, and finds the handlers that never ran, which make the test vacuous.
 */

import { incrementCount } from "../../base/counts.ts";
import { exclude } from "../../base/lists.ts";
import { formatCount, pluralise } from "../../base/numbers.ts";
import { actsOn, EVENT_KINDS, type EventKind, NODE_FAULTS } from "../../modelling/define/event-kinds.ts";
import { isRecord } from "../../modelling/define/views.ts";
import type { Value } from "../../modelling/values/value.ts";
import type { Schedule } from "../../random/walk/walk.ts";
import { isIdle } from "../../verdict/steps.ts";
import type { HostInput } from "./host.ts";
import type { Conformance } from "./implementation.ts";
import type { ExpectedStep, RoleUnderTest } from "./role.ts";

/** A fault is counted under the name of its budget, if it has one. */
const getFaultName = (kind: EventKind) => EVENT_KINDS[kind].budget ?? kind;

export class ConformanceCoverage {
  /** Whether any node has saved something. The player sets it. */
  hasSaves = false;
  private runs = 0;
  private steps = 0;
  private comparedStates = false;
  private hasMessages = false;
  /** Whether each field of the view has ever had a value. */
  private readonly fields = new Map<string, boolean>();
  private readonly role: RoleUnderTest;
  private readonly handlers = new Map<string, { handled: number; ignored: number }>();
  private readonly timers = new Map<string, number>();
  private readonly actions = new Map<string, number>();
  private readonly faults = new Map<string, number>();

  constructor(role: RoleUnderTest) {
    this.role = role;
    for (const { definition } of role.nodes.values()) {
      for (const type of Object.keys(definition.on)) this.getHandlerCounts(type);
      for (const name of Object.keys(definition.timers ?? {})) this.timers.set(name, 0);
      for (const name of Object.keys(definition.actions ?? {})) this.actions.set(name, 0);
    }
  }

  /** Counts a run, with the faults at the nodes of the role and those of the network. */
  recordRun({ steps }: Schedule): void {
    this.runs++;
    this.steps += steps.length;
    for (const { event } of steps) {
      const { fault } = EVENT_KINDS[event.kind];
      // A lasting fault, such as a partition, is counted when it begins, and not again when it ends.
      if (fault === "none" || fault === "ends") continue;
      if (actsOn(event, "network") || this.role.findNode(event)) incrementCount(this.faults, getFaultName(event.kind));
    }
  }

  /** Counts a step that a node has been given. */
  recordStep(input: HostInput, { isIgnored }: Pick<ExpectedStep, "isIgnored">): void {
    if (input.kind === "deliver") this.getHandlerCounts(input.message.type)[isIgnored ? "ignored" : "handled"]++;
    if (input.kind === "timeout") incrementCount(this.timers, input.timer);
    if (input.kind === "act") incrementCount(this.actions, input.action);
  }

  /** Records what a step was compared with. `state` is undefined if the node reports none. */
  recordComparison({ sent }: ExpectedStep, state: Value): void {
    this.hasMessages ||= sent.length > 0;
    if (state === undefined) return;
    if (!isRecord(state)) this.comparedStates = true;
    else
      for (const field of Object.keys(state)) {
        this.comparedStates ||= state[field] !== undefined;
        if (!this.fields.get(field)) this.fields.set(field, state[field] !== undefined);
      }
  }

  get hasComparedNothing(): boolean {
    return !this.hasMessages && !this.comparedStates;
  }

  /** Returns the fields of the view that were always undefined, as a misspelt one is. */
  listEmptyFields(): string[] {
    return [...this.fields].flatMap(([field, wasDefined]) => (wasDefined ? [] : field));
  }

  private getHandlerCounts(type: string) {
    return this.handlers.getOrInsertComputed(type, () => ({ handled: 0, ignored: 0 }));
  }

  /** Returns the steps of the role that no run has taken, although a check of the model would require them. */
  listMissedSteps(): string[] {
    const { name: role, model } = this.role;
    const counts = [
      ...[...this.handlers].map(([name, { handled, ignored }]) => ({
        name,
        kind: "message",
        times: handled + ignored,
      })),
      ...[...this.timers].map(([name, times]) => ({ name, kind: "timer", times })),
      ...[...this.actions].map(([name, times]) => ({ name, kind: "action", times })),
      ...NODE_FAULTS.map(getFaultName).map((name) => ({ name, kind: "fault", times: this.faults.get(name) ?? 0 })),
    ];
    const { actions } = model.system;
    // The system lists an action as `role: name` or as `role: name (kind)`. Use the form that it has.
    const toActionName = ({ name, kind }: (typeof counts)[number]) =>
      actions.includes(`${role}: ${name} (${kind})`) ? `${role}: ${name} (${kind})` : `${role}: ${name}`;
    const taken = counts.filter(({ times }) => times > 0).map(toActionName);
    // The actions that the model declares as `idle` are allowed never to run.
    const required = actions.filter((action) => action.startsWith(`${role}: `) && !isIdle(action, model.idle ?? []));
    return exclude(required, taken);
  }

  buildResult(remarks: readonly string[]): Conformance {
    const { runs, steps, comparedStates } = this;
    const notes = [...remarks, ...this.listDiskRemarks()];
    return {
      runs,
      steps,
      handlers: Object.fromEntries(this.handlers),
      timers: Object.fromEntries(this.timers),
      actions: Object.fromEntries(this.actions),
      faults: Object.fromEntries(this.faults),
      comparedStates,
      summary: [this.formatSummary(), ...notes.map((note) => `    note: ${note}`)].join("\n"),
    };
  }

  private listDiskRemarks(): string[] {
    const hasDurableFields = [...this.role.nodes.values()].some(({ definition }) => definition.durable?.length);
    if (this.hasSaves || !hasDurableFields || !this.faults.has("restart")) return [];
    return ["nodes with durable fields restarted, but none ever saved, so their storage was not tested"];
  }

  /** Returns the faults that implementations often handle wrongly, and that no run had. */
  private listUntestedFaults(): string[] {
    // A set delivers its messages any number of times, without a fault.
    const usual = this.role.network.isSet ? ["restart"] : ["restart", "duplication"];
    return usual.filter((fault) => !this.faults.has(fault));
  }

  private formatSummary(): string {
    const { name, model } = this.role;
    const formatCounts = (counts: Map<string, number>) =>
      [...counts].map(([each, times]) => `${each} ${formatCount(times)}`);
    const handlers = [...this.handlers].map(
      ([type, { handled, ignored }]) =>
        `${type} ${formatCount(handled)}${ignored === 0 ? "" : ` (and ${formatCount(ignored)} ignored)`}`,
    );
    const lists = {
      handlers,
      timers: formatCounts(this.timers),
      actions: formatCounts(this.actions),
      faults: [...formatCounts(this.faults), ...this.listUntestedFaults().map((fault) => `no ${fault}`)],
    };
    const compared = this.comparedStates ? "messages and states" : "messages, but no states";
    return [
      `${name} follows ${model.name} in ${pluralise(this.runs, "run")} with ${pluralise(this.steps, "step")}; compared ${compared}`,
      ...Object.entries(lists).map(([label, texts]) => `    ${label}: ${texts.join(", ") || "none"}`),
    ].join("\n");
  }
}
