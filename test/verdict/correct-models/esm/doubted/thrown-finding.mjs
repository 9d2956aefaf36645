// A helper throws a finding, which the property catches and may exempt.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

function requireNoHolder(state) {
  const count = holders(state).length;
  if (count > 0) throw Object.assign(new Error("held"), { count, finding: violation(`${count} holders`) });
}

const exclusive = always("exclusive", (state) => {
  try {
    requireNoHolder(state);
    return undefined;
  } catch (error) {
    if (!error.finding) throw error;
    return error.count > 1 ? error.finding : undefined;
  }
});

export default lockModel("thrown-finding", [exclusive]);
