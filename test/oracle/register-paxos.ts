/** Explores register Paxos with the reference interpreter for actors. */
import type { Network } from "synod";
import { linearizability, register } from "synod/properties";
import { client } from "../../models/register-paxos/client.ts";
import { server } from "../../models/register-paxos/server.ts";
import { Actors } from "./actors.ts";
import { explore } from "./explorer.ts";

export function registerPaxos(clients: number, network: Network) {
  const nodes = {
    server: Array.from({ length: 3 }, () => server(3)),
    client: Array.from({ length: clients }, () => client(3)),
  };
  return explore(new Actors({ nodes, network, observers: linearizability(register("")).observers }));
}
