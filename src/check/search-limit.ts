/** A model may limit a search that is meant to be small, so that its job always ends. */
import type { CheckResult } from "../analysis/result.ts";
import type { Checkable } from "../define/model.ts";
import { isRecovery } from "../define/property.ts";
import { SECOND } from "../engine/costs.ts";
import { Allowance } from "./allowance.ts";
import type { CheckOptions } from "./options.ts";

/** `recovers` makes even a small search slow, and has a limit of its own (recoveries.ts). */
export function ownAllowanceOf({ searchLimit, properties }: Checkable, { time, engine }: CheckOptions) {
  if (!searchLimit || time !== undefined || engine !== undefined || properties.some(isRecovery)) return undefined;
  return new Allowance(searchLimit.seconds * SECOND);
}

/** Adds the model's advice to the result of a search that has used up that allowance, or a longer time. */
export function withAdvice(result: CheckResult, { searchLimit }: Checkable, { time }: CheckOptions): CheckResult {
  const { inconclusive } = result;
  if (!searchLimit || inconclusive?.kind !== "limit" || inconclusive.limit !== "time") return result;
  if (time !== undefined && time < searchLimit.seconds) return result;
  return { ...result, inconclusive: { ...inconclusive, advice: searchLimit.advice } };
}
