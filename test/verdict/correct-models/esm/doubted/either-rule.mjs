// A combinator reports a violation only if both alternatives fail.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const either = (first, second) => (state) => first(state) && second(state);
const exactly = (count) => (state) => (holders(state).length === count ? undefined : violation(`not ${count} holders`));

const exclusive = always("exclusive", either(exactly(0), exactly(1)));

export default lockModel("either-rule", [exclusive]);
