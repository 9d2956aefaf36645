// reduce keeps the finding with the highest count.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const exclusive = always("exclusive", (state) => {
  const worst = holders(state).reduce(
    ({ count }) => ({ count: count + 1, finding: violation(`${count + 1} holders`) }),
    { count: 0 },
  );
  return worst.count > 1 ? worst.finding : undefined;
});

export default lockModel("reduced-findings", [exclusive]);
