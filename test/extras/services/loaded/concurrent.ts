/** Flows that have two calls open at once. */
import { call, retrying, type Scope, within } from "synod/services";

/** The client of concurrent.fixture.ts. */
export async function readAndPoll({ here }: Scope<{ seen: number; isDone: boolean }>) {
  const [seen] = await Promise.all([within(call<number>("server 0", "read")), call("server 0", "write", { price: 2 })]);
  await here((self) => {
    self.seen = seen;
  });
  // A failed attempt leaves the state as it was.
  await Promise.all([retrying(["busy"], () => call("server 0", "poll")), call("server 0", "wait")]);
  await here((self) => {
    self.isDone = true;
  });
}

/** The read can fill the cache after the write has cleared it. */
export async function raceForCache({ here }: Scope<{ cached: number }>) {
  let cached = 0;
  const read = async () => {
    cached = await call<number>("backend 0", "read");
  };
  const write = async () => {
    await call("backend 0", "write", { price: 2 });
    cached = 0;
  };
  await Promise.all([read(), write()]);
  await here((self) => {
    self.cached = cached;
  });
}
