/** Names the function of an object node that has thrown. The engines know only its step. */
import { Abandoned } from "../base/long-work.ts";
import type { Address } from "../define/event.ts";
import { reasonOf, SynodError } from "../errors.ts";
import type { AnyObjectNode } from "./definition.ts";
import { type Cause, isCreation } from "./history.ts";

/** The last exception of `view` or `save`. It is not wrapped, since it may yet be compared as the result of a step. */
let last: { readonly thrown: unknown; readonly name: string } | undefined;

export function readObject(definition: AnyObjectNode, name: "view" | "save", object: object): unknown {
  try {
    return definition[name]?.(object);
  } catch (thrown) {
    last = { thrown, name };
    throw thrown;
  }
}

/** Returns SYN010 unless the exception is from the handler, which the engine names itself. */
export function withFunctionNamed(thrown: unknown, node: Address, cause: Cause): unknown {
  const reader = last !== undefined && last.thrown === thrown ? last.name : undefined;
  const name = reader ?? (isCreation(cause) ? cause.kind : undefined);
  if (name === undefined || thrown instanceof SynodError || thrown instanceof Abandoned) return thrown;
  return new SynodError("reducerThrew", `${node}: ${name} threw: ${reasonOf(thrown)}`, { cause: thrown });
}
