// A class collects findings, and a method reports those beyond a tolerance.
const { always, violation } = require("synod");
const { holders, lockModel } = require("../lock.cjs");

class Auditor {
  #findings = [];

  note(message) {
    this.#findings.push(violation(message));
  }

  beyond(tolerance) {
    return this.#findings[tolerance];
  }
}

const exclusive = always("exclusive", (state) => {
  const auditor = new Auditor();
  for (const { phase } of holders(state)) auditor.note(`a client is ${phase}`);
  return auditor.beyond(1);
});

exports.model = lockModel("auditor-class", [exclusive]);
