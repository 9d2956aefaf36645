/** A gate sees each message before the node does, so that duplicates and overload never reach the journal. */
import type { Message, Value } from "../../internal.ts";
import type { Letter } from "./caller.ts";

/**
 * What happens to a message. A skipped one is lost, unless the gate releases it later. An answer is sent at once and is
 * not journaled, so it must promise nothing, and only a sender without an endpoint may get one.
 */
export type Admission = "deliver" | "skip" | { readonly answer: Message };

/** Admission control for a node. Neither method may change the state. */
export interface Gate {
  admit(state: never, letter: Letter): Admission;
  /** Returns a message that was skipped earlier and is to be delivered now, if there is one. */
  release(state: never): Letter | undefined;
}

/** Asks the gate, if there is one. A malformed message, on which it throws, is dropped with a warning. */
export function admissionOf(gate: Gate | undefined, state: Value, letter: Letter): Admission {
  try {
    return gate?.admit(state as never, letter) ?? "deliver";
  } catch (failure) {
    process.emitWarning(failure as Error);
    return "skip";
  }
}
