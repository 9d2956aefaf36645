// A goal for `synod costs`. The second request of a client finds a leader that has already prepared.
import { sometimes } from "synod";
import type { State } from "../../../models/paxos/view.ts";

export default sometimes("two-requests-are-answered", ({ nodes }: State) =>
  nodes.client.some(({ sent, waiting }) => sent === 2 && waiting.size === 0),
);
