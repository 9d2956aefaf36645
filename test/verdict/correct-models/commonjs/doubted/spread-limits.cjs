// One object of limits is spread into a node, the network and the faults.
const { bag, defineModel, defineNode } = require("synod");
const { lockSystem, mutualExclusion, server } = require("../lock.cjs");

const limits = { loss: 1, maxGrants: 2 };

exports.model = defineModel({
  name: "spread-limits",
  about: "a lock server",
  build: () => ({
    system: lockSystem(
      { network: bag({ ...limits, noop: "leave" }), faults: { ...limits } },
      { server: [defineNode({ ...server, ...limits })] },
    ),
    properties: [mutualExclusion],
  }),
});
