/**
 * The observer behind the option `roundTrips` (round-trips.ts), which checks that a quorum of servers took part between
 * the submission of a request and its answer.
 *
 * A *chain* is a sequence of messages, each sent after the previous one was received, that begins at the submission of
 * a request. Like a vector clock, the observer follows this happens-before relation. For each open request, it keeps
 * the servers on the chains that lead to each node and to each message. For example, after client → A → B → A, node A
 * has the servers A and B.
 *
 * A chain that may exist counts, so that no correct model is rejected. A crash keeps the chains, since the disk may.
 * Equal messages on one link cannot be told apart, so all have the chains of the latest. A delivered message keeps its
 * chains, since a duplicate may follow.
 */
import { type Address, canonicalText, type InFlight, type Message, type Observer } from "synod";
import type { AnyFact, SubmittedFact } from "./facts.ts";

/** The servers in sorted order. The members of a quorum are forgotten, because they would split one state into many. */
type ChainServers = readonly Address[] | "a quorum";

/** The servers on the chains to one node or message, by request id. A request without such a chain has no entry. */
type ServersByRequest = ReadonlyMap<string, ChainServers>;

export interface Chains {
  /**
   * The unanswered requests. One that is submitted before the first delivery is *early*, and precedes every step.
   * Models often record such requests in one `start` handler, and let the other nodes know them without a message.
   */
  readonly open: ReadonlyMap<string, "early" | "late">;
  readonly hasDelivered: boolean;
  /** Only the id of an answered request is kept, to recognise a late retry. */
  readonly answered: ReadonlySet<string>;
  readonly nodes: ReadonlyMap<Address, ServersByRequest>;
  /** The chains of the sent messages, by link and then by the text of the message. */
  readonly messages: ReadonlyMap<string, ReadonlyMap<string, ServersByRequest>>;
  /** The first answer without a round trip. */
  readonly hasty?: ChainAnswer;
  /** If quorums have no fixed size: the latest answer, with the servers on its chains and on the chains to those. */
  readonly latest?: ChainAnswer;
}

export interface ChainAnswer {
  readonly id: string;
  readonly node: Address;
  readonly servers: readonly Address[];
}

const NO_CHAINS: Chains = {
  open: new Map(),
  hasDelivered: false,
  answered: new Set(),
  nodes: new Map(),
  messages: new Map(),
};

/** Creates the observer for the servers of a role. It does not validate facts, since the main observer does. */
export function createChainObserver(role: string, quorum: number | undefined): Observer<Chains, AnyFact | undefined> {
  const filterServers = (...nodes: Address[]) => nodes.filter((node) => node.slice(0, node.lastIndexOf(" ")) === role);

  /** Returns the union of two sets of servers, which is `known` itself if nothing is new. */
  function mergeServers(known: ChainServers | undefined, more: ChainServers): ChainServers {
    if (known === "a quorum" || more === "a quorum") return "a quorum";
    if (known !== undefined && more.every((server) => known.includes(server))) return known;
    const all = [...new Set([...(known ?? []), ...more])];
    return quorum !== undefined && all.length >= quorum ? "a quorum" : all.sort();
  }

  /** Extends some chains to a node. */
  function extendChains(chains: Chains, node: Address, arriving: Iterable<readonly [string, ChainServers]>): Chains {
    const itself = filterServers(node);
    const before = chains.nodes.get(node);
    let after: Map<string, ChainServers> | undefined;
    for (const [id, servers] of arriving) {
      const known = (after ?? before)?.get(id);
      const all = mergeServers(mergeServers(known, servers), itself);
      if (all !== known) after = (after ?? new Map(before)).set(id, all);
    }
    return after === undefined ? chains : { ...chains, nodes: new Map(chains.nodes).set(node, after) };
  }

  /** Opens a request. A retry keeps the chains of the first attempt, whose reply may answer it. */
  function applySubmission(chains: Chains, { id, readOnly }: SubmittedFact, node: Address): Chains {
    if (chains.open.has(id)) return extendChains(chains, node, [[id, []]]);
    // Only a read can begin again under its id.
    if (chains.answered.has(id) && !readOnly) return chains;
    const open = new Map(chains.open).set(id, chains.hasDelivered ? "late" : "early");
    return extendChains({ ...chains, open }, node, [[id, []]]);
  }

  /** Closes a request, and remembers its answer if no quorum is known to be behind it. */
  function applyAnswer(chains: Chains, id: string, node: Address): Chains {
    const answered = new Set(chains.answered).add(id);
    if (!chains.open.has(id)) return { ...chains, answered };
    const servers = mergeServers(chains.nodes.get(node)?.get(id), filterServers(node));
    const rest = { ...forgetRequest(chains, id), answered };
    if (servers === "a quorum") return rest;
    if (quorum !== undefined) return { hasty: { id, node, servers }, ...rest };
    const received = servers.flatMap((server) => chains.nodes.get(server)?.get(id) ?? []) as Address[];
    return { ...rest, latest: { id, node, servers: [...new Set([...servers, ...received])].sort() } };
  }

  function applyReceipt(chains: Chains, { from, to, message }: InFlight<Message>): Chains {
    // The text of a message costs more than all the rest.
    if (chains.hasDelivered && hasQuorumForAllOpen(chains, to)) return chains;
    const arriving = [...(chains.messages.get(formatLink(from, to))?.get(getMessageText(message)) ?? [])];
    for (const [id, when] of chains.open) if (when === "early") arriving.push([id, filterServers(from)]);
    return extendChains(chains.hasDelivered ? chains : { ...chains, hasDelivered: true }, to, arriving);
  }

  return {
    initial: NO_CHAINS,
    hidden: true,
    observe(chains, fact, node) {
      if (fact?.type === "submitted") return applySubmission(chains, fact, node);
      return fact?.type === "answered" ? applyAnswer(chains, fact.id, node) : chains;
    },
    sampled: true,
    observeMessage: (chains, passage) => (passage.kind === "sent" ? applySend : applyReceipt)(chains, passage),
  };
}

/**
 * Gives a message the chains of its sender. Those only grow, so they include the chains of any equal earlier message.
 */
function applySend(chains: Chains, { from, to, message }: InFlight<Message>): Chains {
  const received = chains.nodes.get(from);
  if (received === undefined) return chains;
  const link = formatLink(from, to);
  const text = getMessageText(message);
  const onLink = chains.messages.get(link);
  if (onLink?.get(text) === received) return chains;
  return { ...chains, messages: new Map(chains.messages).set(link, new Map(onLink).set(text, received)) };
}

/** Returns whether the chains of every open request have reached a node through a quorum. */
function hasQuorumForAllOpen({ open, nodes }: Chains, node: Address): boolean {
  const received = nodes.get(node);
  for (const id of open.keys()) if (received?.get(id) !== "a quorum") return false;
  return true;
}

function forgetRequest(chains: Chains, id: string): Chains {
  // Many messages share one Map, and should go on sharing it.
  const known = new Map<ServersByRequest, ServersByRequest>();
  const removeRequest = (received: ServersByRequest) => {
    return known.getOrInsertComputed(received, () => omitKey(received, id));
  };
  const messages = pruneMap(chains.messages, (onLink) => pruneMap(onLink, removeRequest));
  return { ...chains, open: omitKey(chains.open, id), nodes: pruneMap(chains.nodes, removeRequest), messages };
}

function omitKey<Item>(items: ReadonlyMap<string, Item>, id: string): ReadonlyMap<string, Item> {
  if (!items.has(id)) return items;
  const rest = new Map(items);
  rest.delete(id);
  return rest;
}

/** Shrinks each item, and drops those that become empty. */
function pruneMap<Key, Item extends { readonly size: number }>(
  items: ReadonlyMap<Key, Item>,
  shrink: (item: Item) => Item,
) {
  const rest = new Map<Key, Item>();
  for (const [key, item] of items) {
    const smaller = shrink(item);
    if (smaller.size > 0) rest.set(key, smaller);
  }
  return rest;
}

/**
 * Caches the text of each message, which never changes once sent. `canonicalText` caches only frozen values, and the
 * simulator does not freeze messages.
 */
const texts = new WeakMap<Message, string>();

function getMessageText(message: Message): string {
  return texts.getOrInsertComputed(message, () => canonicalText(message));
}

const formatLink = (from: Address, to: Address) => `${from} → ${to}`;
