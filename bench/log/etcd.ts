/** Starts a cluster of etcd servers, and talks to it. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { connect as dial } from "node:http2";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { freePorts } from "../../extras/log/torture/links.ts";
import { ETCD } from "../lib/tools.ts";
import { type Client, type Cluster, leaderOf, SERVERS, tracked } from "./cluster.ts";

/** How long the retrying client waits for a reply before it tries the next server, in milliseconds. */
const PATIENCE = 50;
const CLOSED = new Error("etcd closed the stream without a status");

interface Options {
  /** Whether clients try all servers in turn. Otherwise they only use the first leader. */
  readonly retries?: boolean;
}

interface EtcdStatus {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
}

const urlOf = (port: number | undefined) => `http://127.0.0.1:${port}`;

export async function startEtcd(folder: string, options: Options = {}): Promise<Cluster> {
  const ports = await freePorts(2 * SERVERS.length);
  const urls = ports.splice(0, SERVERS.length).map(urlOf);
  const servers = SERVERS.map((self) => {
    const settings = {
      name: self,
      "data-dir": join(folder, `${self}`),
      "initial-cluster": SERVERS.map((each) => `${each}=${urlOf(ports[each])}`).join(),
      "pre-vote": true,
      logger: "zap",
      "log-level": "error",
      "listen-client-urls": urls[self],
      "advertise-client-urls": urls[self],
      "listen-peer-urls": urlOf(ports[self]),
      "initial-advertise-peer-urls": urlOf(ports[self]),
    };
    const args = Object.entries(settings).map(([name, value]) => `--${name}=${value}`);
    return tracked(spawn(ETCD.program, args, { stdio: ["ignore", "ignore", "inherit"] }));
  });
  await Promise.all(servers.map((each) => once(each, "spawn")));
  const isLeader = async (self: number) => {
    const response = await fetch(`${urls[self]}/v3/maintenance/status`, { method: "POST", body: "{}" });
    const { header, leader } = (await response.json()) as EtcdStatus;
    return leader === header.member_id;
  };
  // etcd responds fastest when clients connect to the leader directly.
  const leader = await leaderOf({ isLeader });
  return {
    servers,
    isLeader,
    connect: () => (options.retries ? retryingClient(urls, leader) : etcdClient(urls[leader] as string)),
  };
}

/** A client for one request at a time, which moves on to the next server after an error or a short silence. */
function retryingClient(urls: readonly string[], first: number): Client {
  let current = first;
  let client = etcdClient(urls[current] as string);
  return {
    async put(...args) {
      for (;;) {
        const reply = client.put(...args).then(
          () => true,
          () => setTimeout(1, false),
        );
        if (await Promise.race([reply, setTimeout(PATIENCE, false)])) return;
        client.close();
        current = (current + 1) % urls.length;
        client = etcdClient(urls[current] as string);
      }
    },
    close: () => client.close(),
  };
}

/** A minimal gRPC client, which has less overhead than @grpc/grpc-js. */
function etcdClient(url: string): Client {
  const session = dial(url).on("error", () => undefined);
  const headers = {
    ":method": "POST",
    ":path": "/etcdserverpb.KV/Put",
    "content-type": "application/grpc",
    te: "trailers",
  };
  return {
    put: (shelf, key, value) =>
      new Promise((resolve, reject) => {
        const stream = session.request(headers).on("error", reject).resume();
        stream.on("trailers", ({ "grpc-status": status }) =>
          status === "0" ? resolve(undefined) : reject(new Error(`etcd returned status ${status}`)),
        );
        stream.on("close", () => reject(CLOSED));
        // Encode fields 1 and 2 of a PutRequest, each prefixed with its length.
        const fields = [`${shelf}/${key}`, value].map(
          (text, at) => `${"\n\x12"[at]}${String.fromCharCode(text.length)}${text}`,
        );
        const message = Buffer.from(fields.join(""));
        stream.end(Buffer.concat([Buffer.from([0, 0, 0, 0, message.length]), message]));
      }),
    close: () => session.destroy(),
  };
}
