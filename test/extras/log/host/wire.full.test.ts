// Connecting to a node that is down must not occupy its port.
import { createServer } from "node:net";
import { expect, test, vi } from "vitest";
import { Caller } from "../../../../extras/log/host/index.ts";
import { freePorts } from "../../../support/ports.ts";

/** The OS may pick the destination port as the source port, which connects a socket to itself. This forces it. */
vi.mock("node:net", async (original) => {
  const net = await original<typeof import("node:net")>();
  const connect = (to: { port: number; host: string }) => net.connect({ ...to, localPort: to.port });
  return { ...net, connect };
});

test("a node can restart on its port while others are trying to connect", async () => {
  const [port = 0] = await freePorts(1);
  const received: unknown[] = [];
  const caller = new Caller({ endpoints: { "server 0": `127.0.0.1:${port}` } }, (letter) => received.push(letter));
  caller.send({ from: "server 1", to: "server 0", message: { type: "prepare" }, sentIn: 1 });
  await new Promise((resolve) => setTimeout(resolve, 100));
  const server = createServer();
  const started = new Promise((resolve, reject) => server.on("listening", resolve).on("error", reject));
  server.listen(port, "127.0.0.1");
  await started;
  server.close();
  caller.close();
  expect(received).toEqual([]);
});
