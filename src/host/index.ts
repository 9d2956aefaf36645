/** `synod/host`: runs the nodes of a model as processes, and reads their journals. */

export { freeze } from "../define/purity/freeze.ts";
export { detached } from "../define/purity/returned.ts";
export { asKept } from "../define/value.ts";
export { fromJson, toJson } from "../trace/encoding.ts";
export { followJournals } from "./follow-journals.ts";
export { type Host, type HostOptions, host, type Patience } from "./host.ts";
export type { HostedEvent, HostedSystem } from "./hosted-node.ts";
export type { JournalLine } from "./journal.ts";
export type { Certificates, NetworkOptions } from "./network.ts";
export type { Torturable, TorturedServer, Usage, Used } from "./torturable.ts";
export { Caller, type Letter } from "./wire.ts";
