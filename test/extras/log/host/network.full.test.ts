// Which hosts may connect to a node or send on its behalf. All tests run on the local machine.
import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import type { Address } from "synod";
import { afterEach, expect, test, vi } from "vitest";
import { Caller, type Certificates, host, type Letter } from "../../../../extras/log/host/index.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { freeEndpoints } from "../../../support/ports.ts";
import { authority, canIssueCertificates } from "./certificates.ts";
import { counter } from "./counter.ts";

const folder = temporaryFolder("network");
const open = new Set<{ close(): unknown }>();
afterEach(async () => {
  for (const each of open) await each.close();
  open.clear();
});

const self: Address = "counter 0";
const other: Address = "friend 0";

const portOf = (endpoint: string) => Number(endpoint.split(":")[1]);

const until = async (isTrue: () => boolean) => {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 5));
};

/** Starts a node and returns it with its log and a caller. */
async function started(name: string, tls?: Certificates) {
  const [own = "", others = ""] = await freeEndpoints(2);
  const endpoints = { [self]: own, [other]: others };
  const lines: string[] = [];
  const log = (line: string) => line.startsWith("refused") && lines.push(line);
  const options = { self, endpoints, folder: join(folder, name), isFirstStart: true, log };
  const running = host(counter, { ...options, ...(tls && { tls }) });
  open.add(running);
  // The node starts listening before it writes its journal.
  await until(() => existsSync(join(options.folder, "journal.ndjson")));
  const call = (from: Address, certificates?: Certificates) => {
    const answers: Letter[] = [];
    const refusals: string[] = [];
    const own = { endpoints, log: (line: string) => refusals.push(line), ...(certificates && { tls: certificates }) };
    const caller = new Caller(own, (letter) => answers.push(letter));
    open.add(caller);
    const send = () => caller.send({ from, to: self, message: { type: "add", amount: 1 } as never, sentIn: 0 });
    send();
    return { answers, refusals, send };
  };
  return { running, lines, call, port: portOf(own) };
}

test("a node listens only on its literal address", async ({ skip }) => {
  // Other systems have no second loopback address.
  skip(!canIssueCertificates() || process.platform !== "linux");
  const [port] = (await freeEndpoints(1)).map(portOf);
  const tls = authority(folder, "literal")("IP:127.0.0.2");
  const endpoints = { [self]: `127.0.0.2:${port}` };
  const running = host(counter, { self, endpoints, tls, folder: join(folder, "literal"), isFirstStart: true });
  open.add(running);
  await running.ready;
  // A listener on all interfaces would occupy the port here too.
  const neighbour = createServer().listen(port, "127.0.0.1");
  open.add(neighbour);
  await once(neighbour, "listening");
});

test("only hosts with a certificate can connect, and only a node's own host can send on its behalf", async ({
  skip,
}) => {
  skip(!canIssueCertificates());
  const sign = authority(folder, "authority");
  const forge = authority(folder, "forger");
  const here = sign("IP:127.0.0.1");
  const elsewhere = sign("DNS:elsewhere.example");
  const { running, lines, call, port } = await started("tls", here);
  const client = call("user 0", elsewhere);
  await until(() => client.answers.length === 1);
  const friend = call(other, here);
  await until(() => lines.length > 0 || (running.state as { total: number }).total === 2);
  expect(lines).toEqual([]);
  call(other, elsewhere);
  await until(() => lines.length === 1);
  const reason = "it claims to be friend 0, but its certificate is not for 127.0.0.1";
  expect(lines).toEqual([`refused a connection with 127.0.0.1: ${reason}`]);
  const forger = call("user 1", { ...forge("IP:127.0.0.1"), ca: here.ca });
  await until(() => forger.refusals.length === 1);
  expect(forger.refusals[0]).toContain("it is not a node of Synod, or rejects this certificate");
  expect(lines[1]).toBe("refused a connection: its certificate is not accepted (UNABLE_TO_VERIFY_LEAF_SIGNATURE)");
  const plain = connect(port, "127.0.0.1").on("error", () => undefined);
  plain.write("synod 1 1\n");
  await new Promise((resolve) => plain.once("close", resolve));
  client.send();
  await until(() => client.answers.length === 2);
  expect(running.state).toMatchObject({ total: 3 });
  expect(friend.refusals).toEqual([]);
});

test("sends nothing to a node whose certificate is for another host", async ({ skip }) => {
  skip(!canIssueCertificates());
  const sign = authority(folder, "third");
  const { running, call } = await started("impostor", sign("DNS:elsewhere.example"));
  const client = call("user 0", sign("IP:127.0.0.1"));
  await until(() => client.refusals.length === 1);
  expect(client.refusals[0]).toMatch(/^cannot connect to counter 0: .*does not match certificate's altnames/);
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(running.state).toMatchObject({ total: 0 });
});

test("rejects a caller with another protocol or protocol version with a clear message", async () => {
  for (const [greeting, reason] of [
    ["synod 98 99", "it uses protocol version 99, but this program uses 5"],
    ["GET / HTTP/1.1", "it is not a node of Synod, or rejects this certificate"],
  ]) {
    const { lines, port } = await started(`greeting-${greeting?.length}`);
    const caller = connect(port, "127.0.0.1").on("error", () => undefined);
    caller.write(`${greeting}\n`);
    await new Promise((resolve) => caller.resume().once("close", resolve));
    expect(lines).toEqual([`refused a connection with 127.0.0.1: ${reason}`]);
  }
});

test("closes a connection without heartbeats and keeps one with heartbeats", async () => {
  const calls: Socket[] = [];
  const [endpoint = ""] = await freeEndpoints(1);
  const server = createServer((socket) => calls.push(socket.resume())).listen(portOf(endpoint), "127.0.0.1");
  open.add(server);
  const caller = new Caller({ endpoints: { [self]: endpoint } }, () => undefined);
  open.add(caller);
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  const send = () => caller.send({ from: other, to: self, message: { type: "add" }, sentIn: 0 });
  send();
  await until(() => calls.length === 1);
  now = 9000;
  calls[0]?.write("synod 1 1\n\n");
  await new Promise((resolve) => setTimeout(resolve, 50));
  for (now of [9001, 19_000]) send();
  expect(calls.map(({ destroyed }) => destroyed)).toEqual([false]);
  now = 19_002;
  // The next message uses a new connection.
  await until(() => {
    send();
    return calls.length === 2;
  });
  expect(calls.map(({ destroyed }) => destroyed)).toEqual([true, false]);
  clock.mockRestore();
});

test("delivers messages sent before a node started once it is up", async () => {
  const [own = "", others = ""] = await freeEndpoints(2);
  const endpoints = { [self]: own, [other]: others };
  const answers: Letter[] = [];
  const caller = new Caller({ endpoints }, (letter) => answers.push(letter));
  open.add(caller);
  for (const amount of [1, 2])
    caller.send({ from: other, to: self, message: { type: "add", amount } as never, sentIn: amount });
  await new Promise((resolve) => setTimeout(resolve, 120));
  const late = host(counter, { self, endpoints, folder: join(folder, "late"), isFirstStart: true });
  open.add(late);
  await until(() => (late.state as { total: number }).total === 3);
});

test("rejects an unusable endpoint or certificate", () => {
  const with_ = (endpoints: Record<Address, string>, tls?: Certificates) => () =>
    new Caller({ endpoints, ...(tls && { tls }) }, () => undefined);
  const pem = "-----BEGIN CERTIFICATE-----\n";
  for (const endpoint of ["7401", "localhost", "localhost:0", "localhost:65536", "http://localhost:7401", ""])
    expect(with_({ [self]: endpoint })).toThrow(`counter 0 cannot listen on ${JSON.stringify(endpoint)}`);
  expect(with_({ [self]: "localhost:7401", [other]: "127.0.0.1:7401" })).toThrow(
    "two nodes cannot both listen on 127.0.0.1:7401",
  );
  expect(with_({ [self]: "a.example:7401" })).toThrow("cannot listen on a.example:7401 without certificates");
  expect(with_({}, { key: "key.pem", cert: pem, ca: pem })).toThrow("`tls.key` is not in PEM format");
  expect(with_({}, { key: pem, cert: pem, ca: undefined as never })).toThrow("`tls.ca` is not in PEM format");
  expect(with_({}, { key: pem, cert: pem, ca: pem })).toThrow("the certificates in `tls` cannot be used: ");
});
