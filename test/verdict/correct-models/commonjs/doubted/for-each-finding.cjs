// forEach assigns a finding to a variable, which is cleared if it does not apply.
const { always, violation } = require("synod");
const { holders, lockModel } = require("../lock.cjs");

const exclusive = always("exclusive", (state) => {
  let finding;
  holders(state).forEach((_, index) => {
    finding = violation(`holder ${index}`);
    if (index === 0) finding = undefined;
  });
  return finding;
});

exports.model = lockModel("for-each-finding", [exclusive]);
