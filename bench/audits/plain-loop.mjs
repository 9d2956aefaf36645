/** Searches the specification in ballots.mjs without Synod. The argument is the number of states at which it stops. */
import { initial, NODES, steps } from "./ballots.mjs";

const most = Number(process.argv[2]);
const seen = new Map([[JSON.stringify(initial), initial]]);
for (const state of seen.values()) {
  if (seen.size >= most) break;
  for (const me of NODES)
    for (const next of steps(state, me)) seen.set(JSON.stringify({ messages: next.messages, nodes: next.nodes }), next);
}
console.log(seen.size);
