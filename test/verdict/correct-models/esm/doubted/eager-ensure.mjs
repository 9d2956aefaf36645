// An assertion helper receives a violation that is created eagerly.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const ensure = (isOk, finding) => (isOk ? undefined : finding);

const exclusive = always("exclusive", (state) => ensure(holders(state).length <= 1, violation("two holders")));

export default lockModel("eager-ensure", [exclusive]);
