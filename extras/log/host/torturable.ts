/** The interface through which `synod torture` starts a system's servers, runs its clients and checks the replies. */
import type { HostedSystem } from "./hosted-node.ts";

/** The options with which `synod torture` starts a server. */
export interface TorturedServer {
  /** This server's own endpoint and those through which it reaches the others. Each server gets a different array. */
  readonly servers: readonly string[];
  /** The index of this server in `servers`. */
  readonly self: number;
  readonly folder: string;
  readonly isFirstStart: boolean;
  /** The compaction threshold. Journals are validated afterwards, so they must not be compacted. */
  readonly compactAfter: number;
}

/** The options with which `synod torture` runs the clients. */
export interface Usage {
  readonly servers: readonly string[];
  /** One random number generator per client, returning values in [0, 1). The same seed gives the same numbers. */
  readonly clients: readonly (() => number)[];
  /** Aborted when the clients should stop sending requests. */
  readonly signal: AbortSignal;
}

/** What the clients observed during a torture test. */
export interface Used {
  readonly requests: number;
  /** The number of requests still unanswered long after the last fault. */
  readonly unanswered: number;
  /** The highest latency of any request, in seconds. */
  readonly slowest: number;
  /** Checks that the replies are mutually consistent, and explains any inconsistency. */
  judge(): { readonly verdict: "holds" | "violated" | "unknown"; readonly message: string };
}

/** A hosted system that `synod torture` can run and whose journals it can validate. */
export interface Torturable extends HostedSystem {
  /** Starts a server in this process. */
  serve(options: TorturedServer): { close(): Promise<unknown> };
  /** Runs the clients. If this is omitted, only the journals are checked. */
  use?(usage: Usage): Promise<Used>;
  /** Declares that the system survives the loss of one disk at a time. Otherwise no folder is lost or damaged. */
  readonly recovery?: {
    /** The smallest number of servers that survives the loss. */
    readonly fewestServers: number;
    /** Returns whether a server that lost its disk has recovered, given the result of `serve`. */
    isComplete(server: ReturnType<Torturable["serve"]>): boolean;
  };
}
