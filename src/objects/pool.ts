/** Keeps the objects of recent histories, and builds any other object again. */
import { type History, inputsOf } from "./history.ts";
import { notDeterministic } from "./messages.ts";
import type { Live, Stepper } from "./stepper.ts";

/** The limit on the objects that are kept for one node. */
const MOST_OBJECTS = 500;

export class Pool {
  private readonly stepper: Stepper;
  /** The oldest comes first. */
  private readonly objects = new Map<History, Live>();

  constructor(stepper: Stepper) {
    this.stepper = stepper;
  }

  keep(history: History, live: Live): void {
    const { objects } = this;
    objects.set(history, live);
    if (objects.size <= MOST_OBJECTS) return;
    for (const oldest of objects.keys()) {
      this.stepper.dispose(this.remove(oldest));
      break;
    }
  }

  /** Returns an object for one step. `verify` gets it if it had to be built. */
  take(history: History, verify: (live: Live) => void): Live {
    const known = this.borrow(history);
    if (known !== undefined) return known;
    const missing: History[] = [];
    let live: Live | undefined;
    for (let at: History | undefined = history; at !== undefined && live === undefined; at = at.before) {
      // A mutable object is more useful to the history that it has.
      live = this.stepper.definition.immutable ? this.borrow(at) : undefined;
      if (live === undefined) missing.push(at);
    }
    for (const { input } of missing.reverse()) live = repeated(this.stepper, live, input);
    verify(live as Live);
    if (this.stepper.definition.immutable) this.keep(history, live as Live);
    return live as Live;
  }

  private borrow(history: History): Live | undefined {
    const live = this.remove(history);
    if (live !== undefined && this.stepper.definition.immutable) this.objects.set(history, live);
    return live;
  }

  private remove(history: History): Live | undefined {
    const live = this.objects.get(history);
    this.objects.delete(history);
    return live;
  }
}

/** Returns a new object that has had exactly these inputs. */
export function builtAfresh(stepper: Stepper, history: History): Live {
  return inputsOf(history).reduce<Live | undefined>((live, input) => repeated(stepper, live, input), undefined) as Live;
}

function repeated(stepper: Stepper, before: Live | undefined, { cause, chose }: History["input"]): Live {
  const { after } = stepper.take(before, cause, { chose, notesOutputs: false });
  if (after === undefined) throw notDeterministic(stepper, "a step throws when it is repeated");
  return after;
}
