// A getter creates the finding, which is destructured before it is needed.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const inspect = (state) => ({
  count: holders(state).length,
  get finding() {
    return violation(`${this.count} holders`);
  },
});

const exclusive = always("exclusive", (state) => {
  const { count, finding } = inspect(state);
  return count > 1 ? finding : undefined;
});

export default lockModel("finding-in-getter", [exclusive]);
