/** `synod/services`: models services as sequential code that calls other services. */

export { type CacheState, defineCache } from "./cache.ts";
export {
  at,
  call,
  connected,
  type Doing,
  type Remote,
  retrying,
  type Scope,
  scope,
  sleep,
  within,
} from "./flows.ts";
export { defineHttpService, type Keys } from "./http.ts";
export { defineLock, type LockState } from "./lease.ts";
export { load } from "./loading/load.ts";
export type { LoadOptions } from "./loading/options.ts";
export { Failure, later } from "./outcome.ts";
export { defineProcess, type Handling, type Process } from "./process.ts";
export { defineQueue, type QueueState } from "./queue.ts";
export type { Awaitable } from "./replay/awaitable.ts";
export { type Client, type Statements, storeAt, type WhereOf } from "./store/client.ts";
export { defineStore, type StoreState, type Tables } from "./store/process.ts";
