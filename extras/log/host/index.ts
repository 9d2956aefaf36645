/** `synod/host`: runs the nodes of a model as processes, and reads their journals. */

export { asKept, detached, freeze, toJson } from "../../internal.ts";
export { Caller, type CallerEvents, type Letter } from "./caller.ts";
export { followJournals } from "./follow-journals.ts";
export type { Admission, Gate } from "./gate.ts";
export { type Host, host } from "./host.ts";
export type { HostedEvent, HostedSystem } from "./hosted-node.ts";
export type { JournalLine } from "./journal.ts";
export { fromJson } from "./json.ts";
export type { Certificates, NetworkOptions } from "./network.ts";
export type { HostOptions, LargeMessage } from "./options.ts";
export { type LastState, lastStateIn } from "./replay.ts";
export type { Patience } from "./timers.ts";
export type { Torturable, TorturedServer, Usage, Used } from "./torturable.ts";
