/** Multi-Paxos as the lecture teaches it. `synod init --paxos` copies model.ts and its imports. */
export type { State as PaxosView } from "./invariants.ts";
export { paxos, paxos as default } from "./model.ts";
