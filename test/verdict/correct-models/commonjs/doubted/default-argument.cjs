// A violation is the default value of an argument.
const { always, violation } = require("synod");
const { holders, lockModel } = require("../lock.cjs");

function ensure(isOk, finding = violation("an assertion fails")) {
  if (!isOk) return finding;
}

const exclusive = always("exclusive", (state) => ensure(holders(state).length <= 1));

module.exports = lockModel("default-argument", [exclusive]);
