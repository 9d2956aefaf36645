/** The payment provider, which charges cards and reports the results by webhook. */
import { call, defineProcess } from "synod/services";

export interface Provider {
  /** The most recent idempotency key and its intent. Earlier keys are forgotten. */
  known: { key: string; intent: number } | null;
  intents: { order: number; isCharged: boolean }[];
}

export const provider = defineProcess({
  name: "provider",
  initial: (): Provider => ({ known: null, intents: [] }),
  hidden: ["known", "intents"],
  on: {
    /** Creates a payment intent, or returns the existing one if the key matches the most recent key. */
    prepare(self, { order, key }: { order: number; key?: string }) {
      if (key !== undefined && self.known?.key === key) return self.known.intent;
      const intent = self.intents.push({ order, isCharged: false }) - 1;
      if (key !== undefined) self.known = { key, intent };
      return intent;
    },
    /** Charges the card at most once per intent. */
    confirm(self, { intent: number }: { intent: number }, { post }) {
      const intent = self.intents[number];
      if (!intent || intent.isCharged) return;
      intent.isCharged = true;
      for (const status of ["processing", "paid"] as const)
        post(call("api 0", "webhook", { order: intent.order, status }));
    },
  },
});
