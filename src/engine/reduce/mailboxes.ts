/**
 * The mailboxes of the nodes. A reduction considers messages one by one, so a mailbox is listed only if it is read by
 * nothing except its node's deliveries and faults that may affect any message.
 */
import type { Envelope, Inbox } from "../../define/nodes/network.ts";
import type { System } from "../../define/system.ts";

export interface Mailbox {
  /** The components of the node's local state, and of the messages on their way to it. */
  readonly local: number;
  readonly inbox: number;
  /** The domain of its single messages (reactions.ts). */
  readonly messages: number;
  /** The group of the node's deliveries, and those of faults that lose or duplicate messages. */
  readonly deliveries: number;
  readonly faults: readonly number[];
  /** Whether one of these faults has a budget at first. */
  readonly hasFaults: boolean;
  /** Groups of steps without a message: timeouts, crashes. */
  readonly others: readonly number[];
  withMessage(inbox: Inbox, envelope: Envelope): Inbox;
}

export function mailboxesOf({ components, groups, initial }: System<unknown>): Mailbox[] {
  const readersOf = (component: number) => [...groups.keys()].filter((at) => groups[at]!.reads.includes(component));
  const readingOnly = (component: number) =>
    readersOf(component).filter((at) => groups[at]!.reads.every((it) => it === component || components[it]!.isBudget));
  return components.flatMap(({ inboxOf, withMessage }, inbox) => {
    const local = components.findIndex(({ name }) => name === inboxOf);
    if (local < 0 || withMessage === undefined) return [];
    const faults = readingOnly(inbox);
    const [deliveries, ...more] = readersOf(inbox).filter((group) => !faults.includes(group));
    if (deliveries === undefined || more.length > 0) return [];
    const { reads } = groups[deliveries]!;
    if (reads.length !== 2 || !reads.includes(local)) return [];
    const hasFaults = faults.some((fault) =>
      initial.some((values) => groups[fault]!.reads.every((each) => each === inbox || values[each] !== 0)),
    );
    const messages = components.length + inbox;
    return [{ local, inbox, messages, deliveries, faults, hasFaults, others: readingOnly(local), withMessage }];
  });
}
