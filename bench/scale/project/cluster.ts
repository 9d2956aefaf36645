/** `node cluster.ts SIZE` starts three servers of `synod/log` in one process, and adds so many keys to a table. */
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { connect, replicatedLog, serve, table } from "synod/log";

const OUTSTANDING = 10;

const log = replicatedLog({
  initial: table.empty<number>(),
  commands: {
    add: (keys, key: number) => ({ state: table.set(keys, String(key), key) }),
    count: (keys) => ({ reply: table.size(keys) }),
  },
});

const probes = [0, 1, 2].map(() => createServer().listen(0, "127.0.0.1"));
await Promise.all(probes.map((probe) => once(probe, "listening")));
const servers = probes.map((probe) => `127.0.0.1:${(probe.address() as AddressInfo).port}`);
await Promise.all(probes.map((probe) => once(probe.close(), "close")));

const running = servers.map((_, self) => serve(log, { servers, self, folder: `data/${self}`, isFirstStart: true }));
await Promise.all(running.map(({ ready }) => ready));
const client = connect(log, { servers });
for (let key = 0; key < Number(process.argv[2]); key += OUTSTANDING)
  await Promise.all(Array.from({ length: OUTSTANDING }, (_, at) => client.add(key + at)));
console.log(`${await client.count()} keys`);
await client.close();
await Promise.all(running.map((server) => server.close()));
