// A node carries a field named properties, which the model passes on.
const { lockModel, lockSystem, mutualExclusion, server } = require("../lock.cjs");

const guarded = { ...server, properties: [mutualExclusion] };

exports.model = lockModel("node-with-properties", guarded.properties, lockSystem({}, { server: [guarded] }));
