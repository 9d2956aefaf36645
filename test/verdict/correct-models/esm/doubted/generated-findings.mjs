// A generator yields findings, and the first one is skipped.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

function* findings(state) {
  for (const { phase } of holders(state)) yield violation(`another client is ${phase}`);
}

const exclusive = always("exclusive", (state) => {
  const [, second] = findings(state);
  return second;
});

export default lockModel("generated-findings", [exclusive]);
