// A table pairs conditions with violations.
const { always, violation } = require("synod");
const { holders, lockModel } = require("../lock.cjs");

const exclusive = always("exclusive", (state) => {
  const rules = [
    [holders(state).length > 1, violation("two holders")],
    [state.nodes.server[0].grants > 2, violation("too many grants")],
  ];
  return rules.find(([isBroken]) => isBroken)?.[1];
});

exports.model = lockModel("rule-table", [exclusive]);
