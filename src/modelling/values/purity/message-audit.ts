/**
 * Connects the audits of the nodes of one system. Synod drops undefined fields from messages and copies their bytes,
 * but a real transport may not. So the audit of a receiver (plain-audit.ts) reruns its handler on each form of the
 * message (sent-forms.ts).
 *
 * A search computes each delivery only once, perhaps before an equal message is first sent in a new form. This class
 * therefore keeps the audits of the earliest deliveries, and runs them again when a new form appears.
 */
import { SynodError } from "../../../errors.ts";
import { canonicalText } from "../value.ts";
import { holdsBytes } from "./private-bytes.ts";
import { findWrittenForm, type MessageTransfer, type SentForm, type SentForms } from "./sent-forms.ts";

/** The audits of one message's deliveries, and the forms (by `SentForm.locations`) that they have covered. */
interface DeliveryAudits {
  readonly audits: (() => void)[];
  readonly locations: Set<string>;
}

/** Every delivery is kept until there are `all`. After that, only the first of each message is kept, up to `most`. */
const DELIVERY_LIMITS = { all: 4096, most: 8192 };

export class MessageAudit {
  readonly forms: SentForms;
  private readonly delivered = new Map<string, DeliveryAudits>();
  private deliveryCount = 0;
  private readonly dueAudits: (() => void)[] = [];
  private isCatchingUp = false;

  constructor(forms: SentForms) {
    this.forms = forms;
  }

  /** Records the undefined fields and the views of the messages that a function has sent. */
  recordSent(by: string, from: string, sent: readonly Omit<MessageTransfer, "from">[]): void {
    for (const { to, message } of sent) {
      // The stored message is used if storing has not changed it, since its bytes remember whether they were views.
      const written = findWrittenForm(message) ?? (holdsBytes(message) ? message : undefined);
      const form = written && this.forms.record(by, { from, to, message }, written);
      if (form !== undefined && this.deliveryCount > 0) this.requeueAudits({ from, to, message }, form);
    }
  }

  /** Keeps the audit of a delivery, in case the message turns up with other undefined fields. */
  recordDelivery(transfer: MessageTransfer, audit: () => void): void {
    if (this.deliveryCount >= DELIVERY_LIMITS.most) return;
    const key = toTransferKey(transfer);
    if (this.delivered.has(key) && this.deliveryCount >= DELIVERY_LIMITS.all) return;
    this.deliveryCount++;
    const { audits } = this.delivered.getOrInsertComputed(key, () => ({
      audits: [],
      locations: new Set(this.forms.listForms(transfer).map((form) => form.locations)),
    }));
    audits.push(audit);
  }

  /** Runs the audits that have become due. Auditing a node that forwards a message can make further audits due. */
  catchUp(): void {
    if (this.isCatchingUp) return;
    this.isCatchingUp = true;
    try {
      while (this.dueAudits.length > 0) this.dueAudits.pop()?.();
    } finally {
      this.isCatchingUp = false;
    }
  }

  /** Makes the kept audits of a message due, unless they have already covered this form. */
  private requeueAudits(transfer: MessageTransfer, { locations }: SentForm): void {
    const known = this.delivered.get(toTransferKey(transfer));
    if (known === undefined || known.locations.has(locations)) return;
    known.locations.add(locations);
    this.dueAudits.push(...known.audits);
  }
}

const toTransferKey = ({ from, to, message }: MessageTransfer) => `${from} ${to} ${canonicalText(message)}`;

const HINTS = {
  state: "A state does not store undefined fields. Use null, or delete the field.",
  message:
    "Synod drops undefined fields from messages, as JSON does, but postMessage keeps them. Use null, or leave the field out.",
  event: "Synod drops undefined fields from recorded events. Use null, or leave the field out.",
};

/** Returns the error for a function whose result depends on an undefined field. `how` names the field. */
export function createUndefinedFieldError(what: string, origin: keyof typeof HINTS, how: string): SynodError {
  return new SynodError("impure", `${what} is not deterministic: ${how}`, { hint: HINTS[origin] });
}

export function isAboutUndefinedField(thrown: unknown): boolean {
  return thrown instanceof SynodError && Object.values(HINTS).some((hint) => hint === thrown.hint);
}
