// Findings are filtered by their details.
import { always, violation } from "synod";
import { lockModel } from "../lock.mjs";

const exclusive = always("exclusive", ({ nodes }) => {
  const findings = nodes.client.map(({ phase }) => violation(`a client is ${phase}`, { phase }));
  const held = findings.filter(({ details }) => details.phase === "holding");
  return held.length > 1 ? held[0] : undefined;
});

export default lockModel("filtered-findings", [exclusive]);
