/** Adapts the log's view to the views that the properties in guarantees.ts are written against. */
import { sharedBy } from "synod";
import { majority } from "../../basic-paxos/quorum.ts";
import type { RecoverabilityView } from "../properties/chosen-is-recoverable.ts";
import type { TruncationView } from "../properties/truncates-behind-snapshot.ts";
import { losesVotes, type Options } from "./parameters.ts";
import { referenceOf } from "./reference.ts";
import { nameOf, requestIn } from "./values.ts";
import type { LogView, ServerView } from "./view.ts";

/** Also counts a decision as learned by a server while its announcement is in flight. */
export const announcementView = sharedBy((view: LogView) => ({
  learners: view.learners.map((server) => ({
    name: server.name,
    get learned() {
      const sent = view.inFlight("learn").filter(({ from }) => from === server.name);
      return [...server.learned, ...sent.map(({ message }) => ({ slot: message.slot, value: nameOf(message.value) }))];
    },
  })),
  get chosen() {
    return view.chosen;
  },
}));

/** Shows the log as the program sees it: skipped slots and requests that it must not execute are noops. */
export const executionView = sharedBy((view: LogView) => {
  const { program, clients } = view;
  return {
    program,
    requestIn,
    clients,
    learners: view.learners.map((server) => executorView(server, view)),
    get chosen() {
      return view.executionUpTo().effective.map((value, slot) => ({ by: "a majority", slot, value }));
    },
  };
});

function executorView(server: ServerView, view: LogView) {
  return {
    name: server.name,
    get executed() {
      return server.executed;
    },
    get application() {
      return server.application;
    },
    /** Has one name for each value, because saved traces include it as evidence. */
    get caches() {
      return server.caches.map(({ client, floor, replies, used }) => ({
        client,
        floor,
        replies: replies.map(({ seq, reply }) => ({ seq, reply })),
        used,
      }));
    },
    /** The executed slots that the server has learned or has in its snapshot. */
    get learned() {
      const { base, executed, learned } = server;
      return view
        .executionUpTo(executed)
        .effective.map((value, slot) => ({ slot, value, request: requestIn(value)?.op ?? null }))
        .filter(({ slot }) => slot < base || learned.some((each) => each.slot === slot));
    },
    /** The application state lists the executed commands. One that no executed slot holds counts as executed early. */
    get log() {
      const { application, executed, learned } = this;
      return (application === "" ? [] : application.split(" ")).map((request) => ({
        request,
        slot: learned.find((each) => each.request === request)?.slot ?? executed,
      }));
    },
  };
}

/** `chosen-is-recoverable` has one quorum size, so the old and the new members each get their own view. */
export function recoverabilityViews(options: Options) {
  const { first, next, mayChange } = referenceOf(options);
  const among = (members: readonly string[], areNew: boolean) =>
    sharedBy(
      (view: LogView): RecoverabilityView => ({
        quorum: majority(members.length),
        replicas: view.acceptors.filter(({ name }) => members.includes(name)),
        get chosen() {
          const since = mayChange ? view.executionUpTo().since : null;
          const decided = view.chosen.filter(({ slot = 0 }) => (since !== null && slot >= since) === areNew);
          return losesVotes(options) ? decided.filter(({ slot = 0 }) => isKnown(slot, view)) : decided;
        },
      }),
    );
  return [among(first, false), ...(mayChange ? [among(next, true)] : [])];
}

/** A vote that was destroyed before a leader counted it decides nothing, so only known decisions must survive. */
const isKnown = (slot: number, { learners }: LogView): boolean =>
  learners.some((server) => slot < server.executed || server.learned.some((each) => each.slot === slot));

/** Shows the slots that a server's snapshot covers, and those for which it still stores a vote or a decision. */
export function truncationView(options: Options) {
  return sharedBy(
    ({ acceptors }: LogView): TruncationView => ({
      replicas: acceptors.map((server) => ({
        name: server.name,
        get base() {
          return server.base;
        },
        get position() {
          return server.base;
        },
        get executed() {
          return server.executed;
        },
        get slots() {
          // A replacement may be sent votes for slots that it has just discarded. It never reports them, and its next
          // snapshot removes them.
          const votes = losesVotes(options) ? [] : server.votes;
          return [...votes, ...server.learned].map(({ slot }) => slot);
        },
      })),
    }),
  );
}
