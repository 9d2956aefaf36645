/** `synod/log`: an embeddable replicated log with typed commands. */
export { type Call, type CheckableOptions, checkable } from "./checkable.ts";
export { type Client, type ConnectOptions, connect } from "./client.ts";
export { type Command, type Commands, type ReplicatedLog, replicatedLog, type SystemOptions } from "./log.ts";
export { journalsOf, type ServeOptions, serve } from "./serve.ts";
export { type Table, table } from "./table.ts";
export { type TorturableOptions, torturable } from "./torture.ts";
