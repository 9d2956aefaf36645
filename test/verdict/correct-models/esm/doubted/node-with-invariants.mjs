// A node carries its own invariants, which the model collects.
import { always, defineNode, violation } from "synod";
import { lockModel, lockSystem, server } from "../lock.mjs";

const guarded = defineNode({
  ...server,
  invariants: [
    always("bounded", ({ nodes }) =>
      nodes.server[0].grants > nodes.client.length ? violation("too many grants") : undefined,
    ),
  ],
});

export default lockModel("node-with-invariants", guarded.invariants, lockSystem({}, { server: [guarded] }));
