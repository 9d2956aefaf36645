/** Turns what a node records, and its crashes, into updates to the observers that see the node. */

import type { Address } from "../define/event.ts";
import type { Component, Effect, Update } from "../define/system.ts";
import { SynodError } from "../errors.ts";
import { type AuditMode, audited } from "../values/purity/audit.ts";
import { callUserCode, requireFinished } from "../values/purity/call.ts";
import { freeze } from "../values/purity/freeze.ts";
import { Sampler, type SkippedAudits } from "../values/purity/sampling.ts";
import { isKind, type Value } from "../values/value.ts";
import type { AnyObserver, Crash, PlacedObserver } from "./actors.ts";

/** The number of events kept per observer. */
const REMEMBERED = 16;

interface Shared {
  readonly observers: readonly PlacedObserver[];
  readonly mode: AuditMode;
  readonly skippedAudits: SkippedAudits;
}

const isReading = (value: unknown) => value === undefined || typeof value === "string" || Number.isFinite(value);

/** Wraps an observer's `measure`, so that it throws SYN017 instead of returning what no report could show. */
export function measureOf(name: string, observer: AnyObserver): NonNullable<Component["measure"]> {
  const what = `\`measure\` of observer ${name}`;
  return (event) => {
    const readings = callUserCode(what, () => requireFinished(what, observer.measure?.(event)));
    if (readings === undefined || (isKind(readings, "an object") && Object.values(readings).every(isReading)))
      return readings;
    throw new SynodError("badReturn", `${what} must return an object of finite numbers and strings, or undefined`, {
      hint: 'Write it as in: measure: (event) => ({ "highest term": event.term })',
    });
  };
}

/** The key of each update is the node, followed by its events. Traces and measures read them there. */
export class Observations {
  private readonly address: Address;
  private readonly shared: Shared;
  private readonly observers: readonly PlacedObserver[];
  private readonly calls = new Sampler<string>();

  constructor(address: Address, shared: Shared) {
    this.address = address;
    this.shared = shared;
    this.observers = shared.observers.filter(({ definition }) => (definition.of ?? address) === address);
  }

  ofEvents(recorded: readonly Value[]): Effect["updates"] {
    const { address } = this;
    return this.observers.map(({ name, definition, received, component }) => {
      const observe = (seen: Value, event: Value) => {
        if (received.length < REMEMBERED && received.every((each) => each.event !== event))
          received.push({ event, node: address });
        return definition.observe(seen, event, address);
      };
      return [component, { key: [address, recorded], apply: this.folding(name, recorded, observe) }];
    });
  }

  /** Few observers ask for crashes, so the description is built only on demand. */
  ofCrash(describe: () => Crash): Effect["updates"] {
    const { address } = this;
    return this.observers
      .filter(({ definition }) => definition.observeCrash !== undefined)
      .map(({ name, definition, component }) => {
        const crash = freeze(describe(), true);
        const observe = (seen: Value) => definition.observeCrash?.(seen, crash, address);
        return [component, { key: [address, [], crash], apply: this.folding(name, [crash], observe) }];
      });
  }

  private folding(
    name: string,
    events: readonly Value[],
    observe: (seen: Value, event: Value) => Value,
  ): Update["apply"] {
    const what = `observer ${name}`;
    const next = (seen: Value, event: Value) => {
      const observed: Value = requireFinished(what, observe(seen, event));
      return observed === undefined ? seen : observed;
    };
    const run = ([seen]: readonly Value[]) => callUserCode(what, () => events.reduce(next, seen));
    return (seen) => {
      if (this.shared.mode !== "checked") return run([seen]);
      if (this.calls.samples(name)) return audited(what, [seen], run);
      const observed = run([seen]);
      this.shared.skippedAudits.add(() => audited(what, [seen], run));
      return observed;
    };
  }
}
