/** Starts a cluster of Synod servers. */
import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { connect, type ServeOptions } from "synod/log";
import { freePorts } from "../../extras/log/torture/links.ts";
import { type Cluster, SERVERS, tracked } from "./cluster.ts";
import { type StoreName, storeOf } from "./stores.ts";

/** The argument of a server process. */
export interface Start extends ServeOptions {
  readonly store: StoreName;
}

export async function startSynod(folder: string, store: StoreName = "shelves"): Promise<Cluster> {
  const endpoints = (await freePorts(SERVERS.length)).map((port) => `127.0.0.1:${port}`);
  const servers = SERVERS.map((self) => {
    const start: Start = { store, servers: endpoints, self, folder: join(folder, `${self}`), isFirstStart: true };
    return tracked(fork(fileURLToPath(new URL("server.ts", import.meta.url)), [JSON.stringify(start)]));
  });
  await Promise.all(servers.map(answerOf));
  return {
    servers,
    connect: () => connect(storeOf(store), { servers: endpoints }),
    isLeader(self) {
      const server = servers[self] as ChildProcess;
      server.send("status");
      return answerOf(server);
    },
  };
}

function answerOf<Answer>(server: ChildProcess): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const fail = () => reject(new Error("a Synod server has exited"));
    server.once("exit", fail).once("message", (answer) => {
      server.off("exit", fail);
      resolve(answer as Answer);
    });
  });
}
