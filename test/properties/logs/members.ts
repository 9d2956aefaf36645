/** The model of a Raft whose members change. */
import { logModel } from "synod/properties";
import { isQuorum, server } from "./members-server.ts";

export default logModel({
  name: "members",
  about: "Raft with changes of members and unsynced disks",
  server,
  without: ["gc-safety"],
  isQuorum: (self, voters) => isQuorum(self, (member) => voters.includes(member)),
  roundTrips: "majority",
  configurations: [
    {
      name: "changes",
      about: "Four servers, whose changes of members compete.",
      from: "drawn",
      set: { servers: 4, clients: 1, timeouts: 300, restarts: 0 },
    },
  ],
  lemmas: {
    epoch: ({ term }) => term,
    leads: ({ role }) => role === "leader",
    entries: ({ log }) => log,
    committed: ({ applied }) => applied,
    matched: ({ progress }, peer) => progress.get(`server ${peer}`)?.match,
    logEpoch: ({ log }) => log.at(-1)?.term ?? 0,
  },
});
