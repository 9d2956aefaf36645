// One object supplies the arguments and the options of leadsTo.
import { leadsTo } from "synod";
import { holders, lockModel } from "../lock.mjs";

const spec = {
  name: "is-released",
  about: "a holder releases the lock",
  from: (state) => holders(state).length > 0,
  to: (state) => holders(state).length === 0,
};

export default lockModel("specification-as-options", [leadsTo(spec.name, spec.from, spec.to, spec)]);
