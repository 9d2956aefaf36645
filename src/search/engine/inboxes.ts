/**
 * Interns the inboxes of a built-in network as lists of message numbers. An inbox holds the messages in flight to one
 * node. A search meets a hundred times more inboxes than messages, so it changes an inbox by working on those numbers,
 * and builds the array of messages only if something reads it.
 */
import { computeSortKey, type Inbox, type InboxEnvelope, type Network } from "../../modelling/define/network.ts";
import type { Update } from "../../modelling/define/system.ts";
import type { Value } from "../../modelling/values/value.ts";
import { type InternedDomain, type Interner, TupleTable, ValueDomain } from "./interner.ts";

/** An update to an inbox: it removes at most one message, and then adds some. */
export interface InboxChange {
  /** The number of the removed message, or NONE. */
  readonly taken: number;
  readonly sent: readonly number[];
  /** The types of all those messages. */
  readonly types: readonly string[];
}

const NONE = -1;

/** The number of recent inboxes among the examples. */
const RECENT_EXAMPLES = 100;

/** The messages that one node has been sent, numbered densely. */
export class MessageTable {
  readonly network: Network["kind"];
  /** The sort key of each message. The messages of an inbox are sorted by it. */
  readonly order: string[] = [];
  private readonly envelopes: ValueDomain;

  constructor(interner: Interner, name: string, network: Network["kind"]) {
    this.network = network;
    this.envelopes = new ValueDomain(interner, name);
  }

  intern(envelope: InboxEnvelope): number {
    const number = this.envelopes.intern(envelope);
    if (number === this.order.length) this.order.push(computeSortKey(this.network, this.at(number)));
    return number;
  }

  at(number: number): InboxEnvelope {
    return this.envelopes.at(number) as InboxEnvelope;
  }
}

/** Assigns an id to each distinct content of one node's inbox. */
export class InboxDomain implements InternedDomain {
  readonly name: string;
  readonly messages: MessageTable;
  private readonly lists = new TupleTable();
  /** The inboxes that have been built as values, by id. `ids` is the reverse map. */
  private readonly built = new Map<number, Inbox>();
  private readonly ids = new Map<Value, number>();
  /** The list that is being assembled. It only grows, so its length means nothing. */
  private readonly list: number[] = [];

  constructor(name: string, messages: MessageTable) {
    this.name = name;
    this.messages = messages;
  }

  get size(): number {
    return this.lists.count;
  }

  /** The number of messages in all inboxes. */
  get parts(): number {
    return this.lists.startOf(this.lists.count);
  }

  at(id: number): Inbox {
    return this.built.get(id) ?? this.build(id);
  }

  private build(id: number): Inbox {
    const inbox = Object.freeze(Array.from(this.lists.getTuple(id), (message) => this.messages.at(message)));
    this.built.set(id, inbox);
    this.ids.set(inbox, id);
    return inbox;
  }

  intern(value: Value): number {
    return this.ids.get(value) ?? this.lists.intern((value as Inbox).map((each) => this.messages.intern(each)));
  }

  /** Each message on its own, followed by the latest inboxes. */
  get examples(): readonly Inbox[] {
    const { messages, size } = this;
    const count = Math.min(size, RECENT_EXAMPLES);
    const singles = messages.order.map((_, message) => [messages.at(message)]);
    return [...singles, ...Array.from({ length: count }, (_, at) => this.at(size - count + at))];
  }

  /** The number of different lengths among the inboxes. */
  get distinctLengths(): number {
    const { lists, size } = this;
    const lengths = new Set<number>();
    for (let id = 0; id < size; id++) lengths.add(lists.startOf(id + 1) - lists.startOf(id));
    return lengths.size;
  }

  /** Encodes an update. The system has declared (`InboxSplitting`) that it does nothing but take and send messages. */
  encodeUpdate({ takes, sends = [] }: Update): InboxChange {
    const { messages } = this;
    // On a `set` network, a message stays in the inbox after its delivery.
    const taken = takes === undefined || messages.network === "set" ? NONE : messages.intern(takes);
    const sent = sends.map((envelope) => messages.intern(envelope));
    const types = (taken === NONE ? sent : [taken, ...sent]).map((message) => messages.at(message).message.type);
    return { taken, sent, types };
  }

  /** Returns the id of an inbox after a change. It must agree with `after` and `with` in network.ts. */
  applyChange(id: number, { taken, sent }: InboxChange): number {
    const { lists, list } = this;
    const { items } = lists;
    let length = 0;
    let toRemove = taken;
    for (let at = lists.startOf(id), end = lists.startOf(id + 1); at < end; at++) {
      if (items[at] === toRemove) toRemove = NONE;
      else list[length++] = items[at]!;
    }
    for (const message of sent) length = this.insert(message, length);
    return lists.intern(list, length);
  }

  /** Inserts a message into the first `length` items of `list`, in sorted order. Returns the new length. */
  private insert(message: number, length: number): number {
    const { list } = this;
    const { order, network } = this.messages;
    if (network === "set") for (let at = 0; at < length; at++) if (list[at] === message) return length;
    let place = length;
    for (; place > 0 && order[list[place - 1]!]! > order[message]!; place--) list[place] = list[place - 1]!;
    list[place] = message;
    return length + 1;
  }

  /** Writes the distinct messages that could be delivered next into `found`, and returns their count. */
  collectDeliverable(id: number, found: number[]): number {
    const { lists } = this;
    const { items } = lists;
    const { order, network } = this.messages;
    const start = lists.startOf(id);
    let count = 0;
    for (let at = start, end = lists.startOf(id + 1); at < end; at++) {
      const message = items[at]!;
      const previous = at === start ? NONE : items[at - 1]!;
      // On a FIFO network, a sender's messages share a sort key, and only the first is deliverable. On any other,
      // only copies of the previous message are left out.
      const isSkipped =
        network === "fifo" ? previous !== NONE && order[previous] === order[message] : previous === message;
      if (!isSkipped) found[count++] = message;
    }
    return count;
  }

  /** Filters an inbox down to the messages of one type, and interns the result in another domain, `target`. */
  selectByType(id: number, type: string, target: InboxDomain): number {
    const { lists, list, messages } = this;
    let length = 0;
    for (let at = lists.startOf(id), end = lists.startOf(id + 1); at < end; at++)
      if (messages.at(lists.items[at]!).message.type === type) list[length++] = lists.items[at]!;
    return target.lists.intern(list, length);
  }
}
