/**
 * A register Paxos server, which acts as proposer, acceptor and learner. It starts its own ballot for the first put it
 * receives. Once it knows the decision, it only answers gets.
 */
import { type Address, defineNode } from "synod";
import { type Ballot, compareBallots, type Message, type Proposal, type Vote } from "./messages.ts";

export interface Server {
  /** The highest ballot it has participated in. */
  readonly ballot: Ballot;
  /** Its proposal as a leader. This is never cleared, so a server leads for only one put. */
  readonly proposal: Proposal | null;
  /** The servers that have answered prepare in its own ballot, with the vote that each reported. */
  readonly prepares: ReadonlyMap<Address, Vote | null>;
  /** The servers that have voted in its own ballot. */
  readonly accepts: ReadonlySet<Address>;
  /** Its latest vote. */
  readonly accepted: Vote | null;
  readonly isDecided: boolean;
}

/**
 * Stateright counts a delivery as a step whenever the handler takes mutable access to the state, even if it writes back
 * the same values.
 */
const HANDLED = { kind: "handled" };

export function server(servers: number) {
  const majority = Math.floor(servers / 2) + 1;

  return defineNode<Server, Message, unknown>({
    name: "server",

    initial: () => ({
      ballot: { round: 0, leader: 0 },
      proposal: null,
      prepares: new Map(),
      accepts: new Set(),
      accepted: null,
      isDecided: false,
    }),

    on: {
      /** Starts a ballot higher than any it has seen, and immediately counts its own promise. */
      put(me, { request, value }, { from, self, index, broadcast }) {
        // A decision is final. Otherwise a server that knows it would start a pointless ballot.
        if (me.isDecided || me.proposal !== null) return;
        me.proposal = { request, client: from, value };
        me.ballot = { round: me.ballot.round + 1, leader: index };
        // Otherwise the leader would need a promise from one more server.
        me.prepares = new Map([[self, me.accepted]]);
        broadcast("server", { type: "prepare", ballot: me.ballot });
      },

      /** Reads return only a decided value. It cannot be overwritten, so any server that knows it may answer. */
      get(me, { request }, { from, send }) {
        // Otherwise a server could answer with an undecided vote, although that never happens with three clients.
        if (!me.isDecided || me.accepted === null) return;
        send(from, { type: "getOk", request, value: me.accepted.proposal.value });
      },

      /** Promises not to vote below this ballot, and reports its latest vote. */
      prepare(me, { ballot }, { from, send }) {
        // A decision is final. Otherwise a server that knows it would keep making promises.
        if (me.isDecided || compareBallots(ballot, me.ballot) <= 0) return;
        me.ballot = ballot;
        send(from, { type: "prepared", ballot, lastAccepted: me.accepted });
      },

      /**
       * The leader adopts the latest vote from the first majority of promises. Later promises are recorded but have no
       * effect, because a ballot's value is set only once.
       */
      prepared(me, { ballot, lastAccepted }, { from, self, broadcast, record }) {
        // A decision is final. Otherwise a delayed promise would be recorded.
        if (me.isDecided || compareBallots(ballot, me.ballot) !== 0) return;
        // Otherwise there would be fewer steps than in Stateright.
        record(HANDLED);
        me.prepares.set(from, lastAccepted);
        if (me.prepares.size !== majority) return;
        me.proposal = latest([...me.prepares.values()])?.proposal ?? me.proposal;
        // A leader always has a proposal, so the model would behave the same without it.
        if (me.proposal === null) return;
        me.accepted = { ballot, proposal: me.proposal };
        // Otherwise the leader would need a vote from one more server.
        me.accepts.add(self);
        broadcast("server", { type: "accept", ballot, proposal: me.proposal });
      },

      /** Votes, unless it has promised a higher ballot. */
      accept(me, { ballot, proposal }, { from, send }) {
        // A decision is final. Otherwise a server that knows it would keep voting.
        if (me.isDecided || compareBallots(ballot, me.ballot) < 0) return;
        me.ballot = ballot;
        me.accepted = { ballot, proposal };
        send(from, { type: "accepted", ballot });
      },

      /**
       * A majority of votes decides the value. The reply goes to the client that wrote the value, which may not be the
       * client that contacted this server.
       */
      accepted(me, { ballot }, { from, send, broadcast, record }) {
        // A decision is final. Otherwise a delayed vote would be counted.
        if (me.isDecided || compareBallots(ballot, me.ballot) !== 0) return;
        // Otherwise there would be fewer steps than in Stateright, though only with more than three servers.
        record(HANDLED);
        me.accepts.add(from);
        // Otherwise the first vote received would decide. With three servers it does, since the leader has voted.
        if (me.accepts.size !== majority || me.proposal === null) return;
        // Otherwise the leader would never answer gets.
        me.isDecided = true;
        broadcast("server", { type: "decided", ballot, proposal: me.proposal });
        send(me.proposal.client, { type: "putOk", request: me.proposal.request });
      },

      decided(me, { ballot, proposal }) {
        // Otherwise the server would process the same decision again.
        if (me.isDecided) return;
        // This matches Stateright. Otherwise the ballot would be stale, although it is never used again.
        me.ballot = ballot;
        me.accepted = { ballot, proposal };
        me.isDecided = true;
      },
    },
  });
}

/** Returns the vote with the highest ballot. Votes in the same ballot are always for the same proposal. */
function latest(votes: readonly (Vote | null)[]): Vote | null {
  const cast = votes.filter((vote) => vote !== null);
  return cast.sort((a, b) => compareBallots(b.ballot, a.ballot))[0] ?? null;
}
