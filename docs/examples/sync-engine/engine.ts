// A sync engine: clients push their mutations to a server, which numbers the versions of the data, and then pull the
// result. It knows nothing about Synod.
export type Data = Readonly<Record<string, boolean>>;
export type Mutation = { number: number; item: string };
export type Server = { data: Data; version: number; applied: Record<string, number> };
export type Client = { data: Data; version: number; pending: Mutation[]; made: number };
export type Pulled = { data: Data; version: number; applied: number };

export const toggle = (data: Data, item: string): Data => ({ ...data, [item]: !data[item] });

export function onPush(server: Server, client: string, mutations: Mutation[], onApplied: (number: number) => void) {
  for (const { number, item } of mutations) {
    if (number !== (server.applied[client] ?? 0) + 1) continue;
    server.data = toggle(server.data, item);
    server.version++;
    server.applied[client] = number;
    onApplied(number);
  }
}

export function onPulled(client: Client, { data, version, applied }: Pulled, onUpdated: (done: Mutation[]) => void) {
  if (version <= client.version) return;
  const done = client.pending.filter(({ number }) => number <= applied);
  Object.assign(client, { data, version, pending: client.pending.slice(done.length) });
  onUpdated(done);
}
