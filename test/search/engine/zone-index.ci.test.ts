// The index of zones gives the same answers as a comparison with every zone.
import { expect, test } from "vitest";
import { combineHash } from "../../../src/base/hash.ts";
import type { ClockName } from "../../../src/modelling/define/clocks.ts";
import { type ZoneEntry, ZoneIndex } from "../../../src/search/engine/zone-index.ts";
import { ZoneDomain } from "../../../src/search/engine/zones.ts";

const statesOf = (entries: readonly ZoneEntry[]) => entries.map(({ state }) => state).sort((a, b) => a - b);

test.each([true, false])("finds covering, covered and equal zones, with removals: %s", (removes) => {
  const zones = new ZoneDomain("zone");
  const index = new ZoneIndex(zones);
  let all: ZoneEntry[] = [];
  let most = 0;
  for (let state = 0; state < 1500; state++) {
    const draw = (nth: number, limit: number) => (combineHash(state + 1, nth) >>> 0) % limit;
    const least = draw(0, 600);
    const greatest = state === 1400 ? Number.POSITIVE_INFINITY : least + draw(1, 3);
    const clocks = [draw(2, 5) === 0 ? "a" : "b"] as ClockName[];
    const zone = zones.intern({ clocks, bounds: [0, -least, greatest, 0], turned: draw(3, 4) === 0 ? clocks : [] });
    const those = (accepts: (other: number) => boolean) => statesOf(all.filter((each) => accepts(each.zone)));
    expect(statesOf(index.findCovering(zone))).toEqual(those((other) => zones.includes(other, zone)));
    expect(statesOf(index.findEqual(zone))).toEqual(those((other) => other === zone));
    if (removes) {
      expect(statesOf(index.removeCoveredBy(zone))).toEqual(those((other) => zones.includes(zone, other)));
      all = all.filter((each) => !zones.includes(zone, each.zone));
    }
    index.add({ state, zone });
    most = Math.max(most, all.push({ state, zone }));
  }
  // The tree has had three levels.
  expect(most).toBeGreaterThan(400);
});
