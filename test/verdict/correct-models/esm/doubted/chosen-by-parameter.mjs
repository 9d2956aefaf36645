// A function in withProperties creates several properties and returns one.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

export default lockModel("chosen-by-parameter").withProperties(({ level = "basic" }) => {
  const byLevel = {
    basic: always("basic", (state) => (holders(state).length > 1 ? violation("two clients hold the lock") : undefined)),
    strict: always("strict", ({ nodes }) =>
      nodes.server[0].grants > nodes.client.length ? violation("too many grants") : undefined,
    ),
  };
  return byLevel[level];
});
