/** A queue that serves readers and writers in arrival order, ported from ReadersWriters.tla by Isaac DeFrain. */
import { always, alwaysEventually, transitionSystem, violation } from "synod";

interface Request {
  readonly by: number;
  readonly wants: "read" | "write";
}

interface Room {
  readonly reading: ReadonlySet<number>;
  readonly writing: ReadonlySet<number>;
  readonly queue: readonly Request[];
}

export function readersWriters(actors: number) {
  const all = Array.from({ length: actors }, (_, actor) => actor);
  const requests = all.flatMap((by): Request[] => [
    { by, wants: "read" },
    { by, wants: "write" },
  ]);
  const system = transitionSystem<Room>({
    initial: { reading: new Set(), writing: new Set(), queue: [] },
    actions: [
      ...requests.map((request) => ({
        name: "ask",
        args: { ...request },
        reads: ["queue"] as const,
        next: ({ queue }: Room) =>
          queue.some(({ by, wants }) => by === request.by && wants === request.wants)
            ? undefined
            : { queue: [...queue, request] },
      })),
      {
        name: "enter",
        reads: ["reading", "writing", "queue"],
        next({ reading, writing, queue: [first, ...queue] }) {
          if (first === undefined || writing.size > 0) return undefined;
          if (first.wants === "read") return { reading: new Set([...reading, first.by]), queue };
          return reading.size > 0 ? undefined : { writing: new Set([first.by]), queue };
        },
      },
      {
        // Any active reader or writer can leave.
        name: "leave",
        reads: ["reading", "writing"],
        next: ({ reading, writing }) => [
          ...all
            .filter((actor) => reading.has(actor))
            .map((actor) => ({ reading: new Set([...reading].filter((other) => other !== actor)) })),
          ...(writing.size > 0 ? [{ writing: new Set<number>() }] : []),
        ],
      },
    ],
  });
  const properties = [
    always<Room>("writers-are-alone", ({ reading, writing }) =>
      writing.size > 1 || (writing.size > 0 && reading.size > 0) ? violation("a writer is not alone") : undefined,
    ),
    ...all.flatMap((actor) => [
      alwaysEventually<Room>(`${actor}-reads`, ({ reading }) => reading.has(actor)),
      alwaysEventually<Room>(`${actor}-writes`, ({ writing }) => writing.has(actor)),
      alwaysEventually<Room>(`${actor}-stops-reading`, ({ reading }) => !reading.has(actor)),
      alwaysEventually<Room>(`${actor}-stops-writing`, ({ writing }) => !writing.has(actor)),
    ]),
  ];
  return { name: "readers-writers", parameters: {}, system, properties };
}
