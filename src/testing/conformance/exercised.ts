/** Counts the steps that an implementation has been given, and finds the handlers that never ran. */
import { isIdle } from "../../analysis/idle.ts";
import { memoised } from "../../base/memo.ts";
import { count, plural } from "../../base/numbers.ts";
import type { Event } from "../../define/event.ts";
import type { Conformance } from "./implementation.ts";
import type { Expectation, Role } from "./role.ts";

const FAULTS: Partial<Record<Event["kind"], string>> = {
  restart: "restart",
  destroy: "destroy",
  lose: "loss",
  duplicate: "duplication",
  pause: "pause",
  partition: "partition",
};

const add = (counts: Map<string, number>, name: string) => counts.set(name, (counts.get(name) ?? 0) + 1);

export class Exercised {
  runs = 0;
  steps = 0;
  comparedStates = false;
  private readonly role: Role;
  private readonly handlers = new Map<string, { handled: number; ignored: number }>();
  private readonly timers = new Map<string, number>();
  private readonly actions = new Map<string, number>();
  private readonly faults = new Map<string, number>();

  constructor(role: Role) {
    this.role = role;
    for (const { definition } of role.nodes.values()) {
      for (const type of Object.keys(definition.on)) this.countsOf(type);
      for (const name of Object.keys(definition.timers ?? {})) this.timers.set(name, 0);
      for (const name of Object.keys(definition.actions ?? {})) this.actions.set(name, 0);
    }
  }

  /** Counts a fault at a node of the role, or one of the network. Other events are ignored. */
  noteFault({ kind }: Event): void {
    const fault = FAULTS[kind];
    if (fault !== undefined) add(this.faults, fault);
  }

  /** Counts a step of a node of the role. The event is undefined at the start. */
  noteStep(event: Event | undefined, { isIgnored, handledAtOnce }: Expectation): void {
    if (event?.kind === "deliver") this.countsOf(event.message.type)[isIgnored ? "ignored" : "handled"]++;
    if (event?.kind === "timeout") add(this.timers, event.timer);
    if (event?.kind === "act") add(this.actions, event.action);
    for (const type of handledAtOnce) if (this.handlers.has(type)) this.countsOf(type).handled++;
  }

  private countsOf(type: string) {
    return memoised(this.handlers, type, () => ({ handled: 0, ignored: 0 }));
  }

  /** Returns the steps of the role that no run has taken, although a check of the model would require them. */
  missed(): string[] {
    const { name: role, model } = this.role;
    const counts = [
      ...[...this.handlers].map(([name, { handled }]) => ({ name, kind: "message", times: handled })),
      ...[...this.timers].map(([name, times]) => ({ name, kind: "timer", times })),
      ...[...this.actions].map(([name, times]) => ({ name, kind: "action", times })),
      ...["restart", "destroy"].map((name) => ({ name, kind: "fault", times: this.faults.get(name) ?? 0 })),
    ];
    const { actions } = model.system;
    const actionOf = ({ name, kind }: (typeof counts)[number]) =>
      actions.includes(`${role}: ${name} (${kind})`) ? `${role}: ${name} (${kind})` : `${role}: ${name}`;
    const taken = counts.filter(({ times }) => times > 0).map(actionOf);
    const required = actions.filter((action) => action.startsWith(`${role}: `) && !isIdle(action, model.idle ?? []));
    return required.filter((action) => !taken.includes(action));
  }

  result(): Conformance {
    const { runs, steps, comparedStates } = this;
    return {
      runs,
      steps,
      handlers: Object.fromEntries(this.handlers),
      timers: Object.fromEntries(this.timers),
      actions: Object.fromEntries(this.actions),
      faults: Object.fromEntries(this.faults),
      comparedStates,
      summary: this.summary(),
    };
  }

  private summary(): string {
    const { name, model } = this.role;
    const listed = (counts: Map<string, number>) => [...counts].map(([each, times]) => `${each} ${count(times)}`);
    const handlers = [...this.handlers].map(
      ([type, { handled, ignored }]) =>
        `${type} ${count(handled)}${ignored === 0 ? "" : ` (and ${count(ignored)} ignored)`}`,
    );
    const lists = { handlers, timers: listed(this.timers), actions: listed(this.actions), faults: listed(this.faults) };
    const compared = this.comparedStates ? "messages and states" : "messages, but no states";
    return [
      `${name} follows ${model.name} in ${plural(this.runs, "run")} with ${plural(this.steps, "step")}; compared ${compared}`,
      ...Object.entries(lists).map(([label, texts]) => `    ${label}: ${texts.join(", ") || "none"}`),
    ].join("\n");
  }
}
