// One restart budget also serves a configuration in which no node can crash.
const { defineModel, extendNode, flag } = require("synod");
const { lockSystem, mutualExclusion, server } = require("../lock.cjs");

const { durable: _, ...reliable } = server;
const faults = { restart: 1 };
const volatile = extendNode(server, {
  initial: () => ({ restarts: 0 }),
  restart(self) {
    self.restarts = 1;
  },
});

exports.model = defineModel({
  name: "budget-shared-by-variants",
  about: "a lock server",
  parameters: { canCrash: flag({ default: true, about: "whether the server can crash" }) },
  configurations: [
    { name: "", about: "a crash" },
    { name: "reliable", about: "no crash", set: { canCrash: false } },
  ],
  build: ({ canCrash }) => ({
    system: lockSystem({ faults }, { server: [canCrash ? volatile : reliable] }),
    properties: [mutualExclusion],
  }),
});
