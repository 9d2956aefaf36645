/**
 * Dijkstra's termination detection on a ring (EWD 840), ported from EWD840.tla by Stephan Merz. A token travels from
 * the last node down to node 0. A node turns black when it wakes another node that the token may have passed, and a
 * black node blackens the token.
 */
import { alternative, always, eventually, leadsTo, transitionSystem, violation } from "synod";

interface Ring {
  readonly awake: readonly boolean[];
  readonly black: readonly boolean[];
  readonly token: { readonly at: number; readonly isBlack: boolean };
}

const sleeps = ({ awake }: Ring) => !awake.includes(true);
const isDetected = ({ awake, black, token }: Ring) => token.at === 0 && !token.isBlack && !black[0] && !awake[0];

export interface RingOptions {
  readonly nodes: number;
  /** Whether active nodes can wake other nodes. */
  readonly hasMessages: boolean;
  /** Either WF(System) in TLA+, which only covers passing the token, or WF(Next). */
  readonly fair: "the token" | "anything";
}

export function ewd840({ nodes, hasMessages, fair }: RingOptions) {
  const all = Array.from({ length: nodes }, (_, node) => node);
  const reads = ["awake", "black", "token"] as const;

  const passToken = ({ awake, black, token: { at, isBlack } }: Ring) => {
    if (at === 0) {
      const isOver = !isBlack && !black[0];
      return isOver ? [] : [{ token: { at: nodes - 1, isBlack: false }, black: black.with(0, false) }];
    }
    if (awake[at] && !black[at] && !isBlack) return [];
    return [{ token: { at: at - 1, isBlack: isBlack || black[at] === true }, black: black.with(at, false) }];
  };
  const work = ({ awake, black }: Ring) =>
    all.flatMap((node) => {
      if (!awake[node]) return [];
      const woken = hasMessages ? all.filter((other) => other !== node) : [];
      return [
        alternative<Ring>(`${node} falls asleep`, { awake: awake.with(node, false) }),
        ...woken.map((other) =>
          alternative<Ring>(`${node} wakes ${other}`, {
            awake: awake.with(other, true),
            black: other > node ? black.with(node, true) : black,
          }),
        ),
      ];
    });

  const system = transitionSystem<Ring>({
    initial: anyOf(nodes).flatMap((awake) =>
      anyOf(nodes).flatMap((black) => all.map((at) => ({ awake, black, token: { at, isBlack: true } }))),
    ),
    actions:
      fair === "anything"
        ? [{ name: "next", reads, next: (ring) => [...passToken(ring), ...work(ring)] }]
        : [
            { name: "pass token", reads, next: passToken },
            { name: "work", fair: false, reads, next: work },
          ],
  });
  const properties = [
    always<Ring>("what-is-detected-is-so", (ring) =>
      isDetected(ring) && !sleeps(ring) ? violation("a node is awake, and termination is detected") : undefined,
    ),
    leadsTo<Ring>("termination-is-detected", sleeps, isDetected),
    eventually<Ring>("all-sleep-at-last", sleeps),
  ];
  return { name: "ewd840", parameters: {}, system, properties };
}

function anyOf(length: number): boolean[][] {
  if (length === 0) return [[]];
  return anyOf(length - 1).flatMap((rest) => [
    [...rest, false],
    [...rest, true],
  ]);
}
