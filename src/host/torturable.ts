/** The interface of a system to `synod torture`: it starts servers, runs clients, and judges their replies. */
import type { HostedSystem } from "./hosted-node.ts";

export interface TorturedServer {
  /** Its own endpoint, and those on which it reaches the others. They differ from server to server. */
  readonly servers: readonly string[];
  /** The index of this server among them. */
  readonly self: number;
  readonly folder: string;
  readonly isFirstStart: boolean;
  /** Journals are followed afterwards, so they must stay whole. */
  readonly compactAfter: number;
}

export interface Usage {
  readonly servers: readonly string[];
  /** For each client a source of random numbers from 0 to below 1, the same for the same seed. */
  readonly clients: readonly (() => number)[];
  /** Aborted when no more requests are to be made. */
  readonly signal: AbortSignal;
}

export interface Used {
  readonly requests: number;
  /** Requests without a reply, long after the last fault. */
  readonly unanswered: number;
  /** The most seconds until a reply. */
  readonly slowest: number;
  /** Returns whether the replies are consistent with each other, and why not. */
  judge(): { readonly verdict: "holds" | "violated" | "unknown"; readonly message: string };
}

/** A system of hosts, and how to read their journals. */
export interface Torturable extends HostedSystem {
  /** Starts a server in this process. */
  serve(options: TorturedServer): { close(): Promise<unknown> };
  /** Runs clients. A system without them is judged by its journals alone. */
  use?(usage: Usage): Promise<Used>;
}
