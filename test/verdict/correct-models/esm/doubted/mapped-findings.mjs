// Findings are collected with map, and the relevant one is picked with find.
import { always, violation } from "synod";
import { holders, lockModel } from "../lock.mjs";

const exclusive = always("exclusive", (state) => {
  const findings = holders(state).map((_, index) => violation(`holder ${index} is one too many`));
  return findings.find((_, index) => index > 0);
});

export default lockModel("mapped-findings", [exclusive]);
