/** The rows that go through Vitest. Each selects one test by its name, and gives it `SIZE` or `RING`. */
import type { Platform } from "synod";
import { testModel } from "synod/vitest";
import { expect, test } from "vitest";
import { createNode, view } from "./implementation.ts";
import { relay } from "./relay.ts";
import { ring } from "./ring.ts";

const size = Number(process.env.SIZE);
const settings = { servers: 3, preload: 0, bugAt: 0 };

if (process.env.RING !== undefined) testModel(ring);
test("toHold", () => expect(ring({ hops: size, switches: 7 })).toHold());
test("toViolate", () => expect(ring({ hops: size, bugAt: size })).toViolate("never-negative"));
test("toReach", () => expect(ring({ hops: size })).toReach(({ nodes }) => nodes.peer[size % 3].last === size));
test("toHaveStates", () => expect(ring({ hops: size })).toHaveStates(size + 1));
test("toConformTo", () => {
  const create = ({ send }: Platform) => createNode(settings, send);
  return expect({ role: "server", view, create }).toConformTo(relay({ requests: 10 }), { runs: size });
});
test("failure", () => expect(ring({ hops: size, bugAt: size })).toHold());
