// A finding is computed first, and then exempted.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const exclusive = always("exclusive", (state) => {
  const finding = state.nodes.server[0].isFree ? undefined : violation("the lock is taken");
  const isExempt = holders(state).length <= 1;
  return isExempt ? undefined : finding;
});

export default lockModel("exempted-finding", [exclusive]);
