/** The faults of the network: loss, duplication, partitions, and the end of a connection. */
import type { Address, Faults } from "synod";
import { textOnce } from "../texts.ts";
import { type Move, optionsOf, spent } from "./moves.ts";
import { type Flight, linkOf, type Snapshot } from "./snapshots.ts";

const NETWORK = "network 0";

export function messageFaults(snapshot: Snapshot): Move[] {
  const { flights, budgets } = snapshot;
  return flights.flatMap((flight, at) => {
    const { to: node, from, message } = flight.letter;
    const moves: Move[] = [];
    if (budgets.loss && isLikeLastOf(flight, flights.slice(0, at).reverse())) {
      const to = spent("loss", { ...snapshot, flights: flights.toSpliced(at, 1) });
      moves.push({ event: { kind: "lose", node, from, message }, to });
    }
    if (budgets.duplication && isLikeLastOf(flight, flights.slice(at + 1))) {
      const to = spent("duplication", { ...snapshot, flights: flights.toSpliced(at, 0, flight) });
      moves.push({ event: { kind: "duplicate", node, from, message }, to });
    }
    return moves;
  });
}

/**
 * Of adjacent equal messages, Synod loses the oldest and duplicates the youngest. Here a fault may hit any of them,
 * which shows that their ages do not matter, provided that it belongs to the same connection as Synod's.
 */
function isLikeLastOf({ letter, crashes }: Flight, neighbours: readonly Flight[]): boolean {
  for (const other of neighbours.filter((each) => linkOf(each.letter) === linkOf(letter))) {
    if (textOnce(other.letter) !== textOnce(letter)) return true;
    if (other.crashes !== crashes) return false;
  }
  return true;
}

export function partitions(snapshot: Snapshot, everybody: readonly Address[], faults: Faults): Move[] {
  const { shape = "split", heals = true, only = everybody } = optionsOf(faults.partition);
  const members = everybody.filter((address) => only.includes(address));
  const isOneWay = shape === "one-way";
  const cuts = (snapshot.budgets.partition ? sidesOf(members, shape) : []).flatMap((sides): Move[] => {
    const links = sides[0].flatMap((from) =>
      sides[1].flatMap((to) => [linkOf({ from, to }), ...(isOneWay ? [] : [linkOf({ from: to, to: from })])]),
    );
    const cutLinks = [...new Set([...snapshot.cutLinks, ...links])];
    if (cutLinks.length === snapshot.cutLinks.length) return [];
    const flights = snapshot.flights.filter(({ letter }) => !links.includes(linkOf(letter)));
    const event = { kind: "partition", node: NETWORK, sides, ...(isOneWay && { isOneWay }) } as const;
    return [{ event, to: spent("partition", { ...snapshot, cutLinks, flights }) }];
  });
  if (!heals || snapshot.cutLinks.length === 0) return cuts;
  return [...cuts, { event: { kind: "heal", node: NETWORK }, to: { ...snapshot, cutLinks: [] }, duty: "heal" }];
}

type Sides = readonly [Address[], Address[]];

function sidesOf(members: readonly Address[], shape: string): Sides[] {
  if (shape === "link") return members.flatMap((one, at) => members.slice(at + 1).map((two): Sides => [[one], [two]]));
  const all: Sides[] = [];
  for (let mask = 1; mask < 2 ** members.length - 1; mask++) {
    const side = (bit: number) => members.filter((_, at) => ((mask >> at) & 1) === bit);
    if (shape === "one-way" || mask % 2 === 1) all.push([side(1), side(0)]);
  }
  return all;
}

/** A crash ends the connections of a node. With `disconnects`, it also drops the messages to the node. */
export function disconnected(snapshot: Snapshot, node: Address, disconnects: boolean | undefined): Snapshot {
  const left = snapshot.flights.filter(({ letter }) => !disconnects || letter.to !== node);
  const isEnded = ({ letter }: Flight) => letter.from === node || letter.to === node;
  const flights = left.map((each) => (isEnded(each) ? { ...each, crashes: each.crashes + 1 } : each));
  return { ...snapshot, flights };
}

/** A reset drops the remaining messages of the oldest connection on a link, if that has ended. */
export function resets(snapshot: Snapshot): Move[] {
  return snapshot.flights.flatMap(({ letter, crashes }): Move[] => {
    const isOnLink = (each: Flight) => linkOf(each.letter) === linkOf(letter);
    if (crashes === 0 || snapshot.flights.find(isOnLink)?.crashes !== crashes) return [];
    const flights = snapshot.flights.filter((each) => !isOnLink(each) || each.crashes !== crashes);
    return [{ event: { kind: "reset", node: letter.to, peer: letter.from }, to: { ...snapshot, flights } }];
  });
}
