/** `synod/log`: an embeddable replicated log with typed commands. */
import { interceptWhileLoading } from "../internal.ts";

export { type Call, type CheckableOptions, checkable } from "./checkable.ts";
export { type Client, type ConnectOptions, connect } from "./client.ts";
export { type Command, type Commands, type ReplicatedLog, replicatedLog, type SystemOptions } from "./log.ts";
export { journalsOf, type ServeOptions, serve } from "./serve.ts";
export { type Table, table } from "./table.ts";
export { type TorturableOptions, torturable } from "./torture.ts";

// The modules that load from here on may store a clock or a generator, as in `const now = Date.now`, and a command must
// be refused for calling that too. The stand-ins stay, and outside commands they only pass each call on.
interceptWhileLoading();
