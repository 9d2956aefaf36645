/** A small system for tests of sequential code: a client, whose code is loaded from a string, and a server. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { actorSystem, bag, type CheckResult, check, type Faults, type Property, sometimes } from "synod";
import { defineProcess, defineStore, Failure, type LoadOptions, load } from "synod/services";

/** Remembers the words that it has heard, in order. */
const serverOf = (mayCrash: boolean) =>
  defineProcess({
    name: "server",
    initial: () => ({ heard: [] as string[], failures: 0 }),
    on: {
      say(self, { word }: { word: unknown }) {
        self.heard.push(String(word));
        return word;
      },
      ping: () => "pong",
      toss: (_self, _request: object, { choose }) => choose(["heads", "tails"]),
      refuse() {
        throw new Failure("busy");
      },
      flaky(self) {
        if (self.failures === 2) return "done";
        self.failures += 1;
        throw new Failure("busy");
      },
    },
    optional: ["say", "ping", "toss", "refuse", "flaky"],
    ...(mayCrash && { durable: ["heard"] }),
  });

/** What every loaded source starts with. It is one line, so that the source's first line is the second of the file. */
const PRELUDE =
  'import { at, call, connected, Failure, retrying, scope, sleep, storeAt, within } from "synod/services"; ' +
  'const server = at("server 0"), db = storeAt("db 0"), say = (word) => server.say({ word });';

export interface Shop {
  readonly nodes: {
    readonly server: readonly { readonly heard: readonly string[] }[];
    readonly db: readonly { readonly tables: { readonly items?: Readonly<Record<number, object>> } }[];
  };
}

export interface Setup {
  readonly options?: LoadOptions;
  /** Further modules, by file name. */
  readonly files?: Readonly<Record<string, string>>;
  readonly faults?: Faults;
  readonly clients?: number;
  /** Further fields of the client's definition. */
  readonly client?: object;
  readonly isLoop?: boolean;
  readonly serverCrashes?: boolean;
  readonly properties?: readonly Property<Shop>[];
}

/** Returns a function that checks the `main` of a source. `heard` has the longest sequences that the server hears. */
export function shopIn(folder: string) {
  return async (source: string, setup: Setup = {}): Promise<CheckResult & { heard: string[] }> => {
    const { options, files = {}, faults = {}, clients = 1, isLoop, serverCrashes = false, properties = [] } = setup;
    for (const [name, text] of Object.entries({ ...files, "main.js": `${PRELUDE}\n${source}` }))
      writeFileSync(join(folder, name), text);
    const { main } = load<{ main(): Promise<void> }>(join(folder, "main.js"), options);
    const initial = () => ({ count: 0 });
    const client = defineProcess({ name: "client", initial, [isLoop ? "loops" : "once"]: { main }, ...setup.client });
    const nodes = { client: Array(clients).fill(client), server: [serverOf(serverCrashes)], db: [defineStore()] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults });
    const heard = new Set<string>();
    const look = sometimes<Shop>("looked at", (shop) => {
      heard.add(shop.nodes.server[0]?.heard.join(" ") ?? "");
      return false;
    });
    const model = { name: "shop", parameters: {}, system, properties: [look, ...properties] };
    const result = await check(model as never, { maxStates: 20_000 });
    const isPrefix = (words: string) => [...heard].some((other) => other.startsWith(`${words} `));
    return Object.assign(result, { heard: [...heard].filter((words) => words !== "" && !isPrefix(words)).sort() });
  };
}
