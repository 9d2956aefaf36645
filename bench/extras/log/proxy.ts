/** A TCP proxy on the loopback interface that counts or drops traffic. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import { Transform } from "node:stream";

/** Sees each chunk of one connection, and returns whether to forward it. */
type Filter = (chunk: Buffer, isFromCaller: boolean) => boolean;

/** Returns the port of a proxy to the given port. `filterOf` is called once per connection. */
export async function proxyTo(port: number, filterOf: () => Filter): Promise<number> {
  const server = createServer((caller) => {
    const called = connect(port, "127.0.0.1");
    const filter = filterOf();
    const passing = (isFromCaller: boolean) =>
      new Transform({ transform: (chunk, _, done) => done(null, filter(chunk, isFromCaller) ? chunk : undefined) });
    const end = () => {
      caller.destroy();
      called.destroy();
    };
    for (const each of [caller, called]) each.setNoDelay(true).on("error", end).on("close", end);
    caller.pipe(passing(true)).pipe(called).pipe(passing(false)).pipe(caller);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
}
