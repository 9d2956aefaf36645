/**
 * The image of every value when two nodes change places. Images are found by simulation: if server 0 comes to a state
 * by a message, the image of that state is what server 1 comes to by the image of the message. So it does not matter
 * how a value names a node, or in what order it lists them.
 *
 * Every reaction that the search learns is compared with its image, which is a reaction to be compared in turn. If a
 * value has two images, or one node does what the other does not, the nodes are not symmetric.
 */
import type { Envelope, Inbox } from "../../define/nodes/network.ts";
import type { Effect } from "../../define/system.ts";
import { shortText, type Value } from "../../define/value.ts";
import type { Reaction, Reactions, Result } from "./reactions.ts";
import type { Transposition } from "./transpositions.ts";

/** Ends a computation that has found a difference between nodes. The automorphism keeps the reason. */
export class Asymmetry extends Error {}

export interface Automorphism extends Transposition {
  /** The first difference found between the nodes. */
  difference?: string;
  /** Returns the id of the image of a value, in the domain that takes the place of its own. Throws Asymmetry. */
  imageOf(domain: number, id: number): number;
  /** Compares a reaction or result with its image, and records a difference. */
  compare(learned: Reaction | Result): void;
}

export function automorphismOf(transposition: Transposition, reactions: Reactions): Automorphism {
  const { space, domains, mailboxAt } = reactions;
  const { components, groups, initial } = space.system;
  const { operations } = space;
  /** By domain, the one that takes its place. */
  const places = [...transposition.components, ...transposition.components.map((to) => components.length + to)];
  /** By domain and id, the id of the image; and by operation, its image. */
  const images = domains.map((): number[] => []);
  const operationImages = new Map<number, number>();
  const automorphism: Automorphism = { ...transposition, imageOf, compare };
  /** Describes what is being compared. */
  let subject = () => "at first";

  function differ(why: string): never {
    automorphism.difference ??= `${transposition.pair} are not symmetric: ${why}`;
    throw new Asymmetry(automorphism.difference);
  }

  function fail(why: string): never {
    differ(`${subject()}: ${why}`);
  }

  /** Makes two values the image of each other. */
  function define(domain: number, id: number, image: number, what = subject): void {
    const [forth, back] = [images[domain]!, images[places[domain]!]!];
    if ((forth[id] ?? image) !== image || (back[image] ?? id) !== id)
      differ(`${what()}: ${shortText(domains[domain]!.values[id])} has two counterparts`);
    forth[id] = image;
    back[image] = id;
  }

  function defineValue(domain: number, value: Value, image: Value): void {
    define(domain, domains[domain]!.idOf(value), domains[places[domain]!]!.idOf(image));
  }

  /** Defines the images of messages that were sent together. */
  function match(messages: number, ones: Inbox, others: Inbox): void {
    if (ones.length !== others.length) fail("one sends more than the other");
    for (const [at, envelope] of ones.entries()) {
      if (envelope.message.type !== others[at]!.message.type) fail("they send different messages");
      defineValue(messages, envelope, others[at]);
    }
  }

  function imageOf(domain: number, id: number): number {
    const known = images[domain]![id];
    if (known !== undefined) return known;
    // A budget does not belong to a node.
    if (components[domain]?.isBudget) return id;
    const value = domains[domain]!.values[id];
    const { messages, withMessage } = mailboxAt[domain] ?? differ(`${shortText(value)} has no counterpart`);
    const envelopes = (value as Inbox).map(
      (envelope) => domains[places[messages]!]!.values[imageOf(messages, domains[messages]!.idOf(envelope))],
    ) as Inbox;
    const image = domains[places[domain]!]!.idOf(envelopes.reduce<Inbox>((box, each) => withMessage(box, each), []));
    define(domain, id, image, () => `messages to ${components[domain]!.name}`);
    return image;
  }

  function compare(learned: Reaction | Result): void {
    untilDifferent(() => {
      if ("operation" in learned) compareResult(learned);
      else for (const to of transposition.groups[learned.group]!) compareReaction(learned, to);
    });
  }

  function untilDifferent(comparison: () => void): void {
    try {
      if (automorphism.difference === undefined) comparison();
    } catch (thrown) {
      if (!(thrown instanceof Asymmetry)) throw thrown;
    }
  }

  /** Each initial state is its own image, in which messages are matched by sender and order. */
  function compareInitial(values: readonly Value[]): void {
    const ids = space.idsOf(values);
    const [one, other] = transposition.nodes;
    const senderOf = ({ from }: Envelope) => (from === one ? other : from === other ? one : from);
    const bySender = (a: Envelope, b: Envelope) => (senderOf(a) < senderOf(b) ? -1 : senderOf(a) > senderOf(b) ? 1 : 0);
    for (const [component, to] of transposition.components.entries()) {
      const mailbox = mailboxAt[component];
      if (mailbox === undefined) define(component, ids[component]!, ids[to]!);
      else match(mailbox.messages, (values[component] as Inbox).toSorted(bySender), values[to] as Inbox);
    }
  }

  function compareReaction(reaction: Reaction, to: number): void {
    const { group, ids, effects, bounds } = reaction;
    subject = () => reactions.textOf(reaction);
    const read = groups[to]!.reads.map((component) => {
      const source = places[component]!;
      return imageOf(reactions.domainRead(group, source), ids[groups[group]!.reads.indexOf(source)]!);
    });
    const image = attempt(() => reactions.reactionOf(to, read));
    if (image.bounds !== bounds || image.effects.length !== effects.length)
      fail("one does something that the other does not");
    for (const [at, effect] of effects.entries()) compareEffects(effect, image.effects[at]!);
  }

  function compareEffects(one: Effect, other: Effect): void {
    if (one.action !== other.action) fail("they do different things");
    // Changes that only the other node makes are found when its reaction is compared.
    for (const [component, value] of one.writes) {
      const image = other.writes.find(([each]) => each === places[component]) ?? fail("they change different things");
      defineValue(component, value, image[1]);
    }
    for (const [component, update] of one.updates) {
      const image = other.updates.find(([each]) => each === places[component]) ?? fail("they send to different nodes");
      const mailbox = mailboxAt[component];
      if (mailbox !== undefined) match(mailbox.messages, update.sends ?? [], image[1].sends ?? []);
      else matchOperations(operations.numberOf(component, update), operations.numberOf(...image));
    }
  }

  function matchOperations(one: number, other: number): void {
    if ((operationImages.get(one) ?? other) !== other || (operationImages.get(other) ?? one) !== one)
      fail("they record different things");
    operationImages.set(one, other).set(other, one);
  }

  /** Updates of components other than inboxes are compared by their results. */
  function compareResult({ operation, before, after }: Result): void {
    const component = operations.component[operation]!;
    const { name } = components[component]!;
    subject = () => `where ${name} is updated`;
    const image = operationImages.get(operation) ?? differ(`an update of ${name} has no counterpart`);
    const beforeImage = imageOf(component, before);
    const found = attempt(() => operations.after(image, beforeImage));
    reactions.recordResult(image, beforeImage, found);
    define(component, after, found);
  }

  /** The search may never reach the image. So an error there is a difference between nodes, and none of the model. */
  function attempt<T>(run: () => T): T {
    try {
      return run();
    } catch {
      fail("only one of them throws");
    }
  }

  untilDifferent(() => initial.forEach(compareInitial));
  return automorphism;
}
