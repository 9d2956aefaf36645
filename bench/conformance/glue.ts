/** Connects the conventional Raft class to the role `server` of its model. */
import type { Implementation } from "synod";
import { ELECTION_TICKS, RaftNode } from "../bugs/raft/raft-node.ts";
import type { Server } from "../bugs/raft/server.ts";
import type { Message } from "../bugs/raft/types.ts";

export const implementationOf = (Node: typeof RaftNode = RaftNode): Implementation<Server, Message> => ({
  role: "server",
  view: ({ term, votedFor, role, log, machine, snapshot }) => ({
    currentTerm: term,
    votedFor,
    state: role,
    log,
    commitIndex: machine.index,
    data: machine.data,
    snapshotIndex: snapshot.index,
  }),
  create({ self, peers, send, save, saved }) {
    const node = new Node(self, [...peers("server")], { send, save, load: () => saved });
    return {
      receive: (from, message) => node.onMessage(from, message),
      timeout(timer) {
        const { currentTerm } = node.getState();
        if (timer === "heartbeat") node.tick();
        for (let ticks = 0; timer === "election" && ticks < ELECTION_TICKS; ticks++)
          if (node.getState().currentTerm === currentTerm) node.tick();
      },
      act: () => node.compact(),
      state: () => ({ ...node.getState(), state: node.getState().state.toLowerCase() }),
    };
  },
});
