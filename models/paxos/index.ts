/** The protocol of ../replicated-log/ in a short model. `synod init --paxos` copies model.ts and its imports. */
export type { State as PaxosView } from "./invariants.ts";
export { paxos, paxos as default } from "./model.ts";
