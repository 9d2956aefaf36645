/**
 * The names of warnings. A warning is a string, since models and libraries supply their own. As in the output of a
 * linter, it ends with a label: its stable name and its subject, as in `[unhandled-message: server: vote]`.
 */

/** The kinds of warnings that a model may accept. A released name never changes. */
export const ACCEPTABLE = [
  "async-handler",
  "bound-stops-time",
  "constant-field",
  "constant-mapping",
  "constant-observer",
  "custom",
  "discarded-changes",
  "dropped-field",
  "duplicate-property",
  "early-reply",
  "empty-field",
  "entry-order",
  "erased-value",
  "hidden-deadlock",
  "ignored-argument",
  "ignored-storage",
  "ignored-timer-reset",
  "ineffective-option",
  "long-wait",
  "mixed-variants",
  "no-members",
  "no-nodes",
  "no-properties",
  "non-boolean-goal",
  "object-identity",
  "return-after-sync",
  "sequential-code",
  "shared-object",
  "stale-trace",
  "stopped-timer",
  "trace-of-other-model",
  "two-state-invariant",
  "unchecked-property",
  "undefined-field",
  "undefined-view",
  "unhandled-message",
  "unknown-action",
  "unknown-address",
  "unknown-bound",
  "unknown-durable-field",
  "unknown-field",
  "unknown-message",
  "unknown-parameter",
  "unrelated-violation",
  "unreturned-violation",
  "unstored-property",
] as const;

/** These stand for a verdict other than a pass, are not about a built model, or can always be settled. */
export const UNACCEPTABLE = [
  "failing-exit",
  "ignored-option",
  "late-send",
  "missing-result",
  "no-configurations",
  "trace-without-model",
  "uncompared-field",
  "unrecorded-log",
  "unreplayable-departure",
  "vacuous",
  "violation-without-trace",
] as const;

type WarningName = (typeof ACCEPTABLE)[number] | (typeof UNACCEPTABLE)[number];

/** A warning, with the stable name of its kind. */
export interface NamedWarning {
  readonly name: string;
  /** What it is about, from the general to the specific, as in `server: vote`. */
  readonly subject?: string;
  readonly message: string;
}

/** Creates a warning. Its subject must not depend on the method or the order of the search. */
export function warning(name: WarningName, subject: readonly string[], sentence: string): string {
  return `${sentence} [${[name, ...subject].join(": ")}]`;
}

/** Creates a warning about a function such as `server 0: vote`. The nodes of a role share their code. */
export function handlerWarning(name: WarningName, handler: string, sentence: string, ...details: string[]): string {
  return warning(name, [handler.replace(/^([^:]+) \d+:/, "$1:"), ...details], sentence);
}

const LABELLED = new RegExp(`^(.*) \\[(${[...ACCEPTABLE, ...UNACCEPTABLE].join("|")})(?:: (.*))?\\]$`, "s");

export function parseWarning(text: string): NamedWarning {
  const [, message = text, name = "custom", subject] = LABELLED.exec(text) ?? [];
  return { name, ...(subject !== undefined && { subject }), message };
}

export const labelOf = ({ name, subject }: NamedWarning): string =>
  subject === undefined ? name : `${name}: ${subject}`;

/** Keeps the first warning with each label, so that accepting one cannot hide another. */
export class DistinctWarnings {
  private readonly kept = new Map<string, string>();

  readonly add = (text: string): void => {
    const named = parseWarning(text);
    // In these two kinds, unrelated problems share a label.
    const key = ["custom", "sequential-code"].includes(named.name) ? text : labelOf(named);
    if (!this.kept.has(key)) this.kept.set(key, text);
  };

  values(): Iterable<string> {
    return this.kept.values();
  }
}
