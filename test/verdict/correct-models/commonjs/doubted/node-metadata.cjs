// A node has metadata fields.
const { defineNode } = require("synod");
const { lockModel, lockSystem, mutualExclusion, server } = require("../lock.cjs");

const documented = defineNode({ ...server, about: "grants the lock", role: "server", version: 2, tags: ["core"] });

exports.model = lockModel("node-metadata", [mutualExclusion], lockSystem({}, { server: [documented] }));
