// Continues the last scenario in scenarios.md, in which two servers vote for a1, two for b1, and
// then three for a1. From that state, a1 must stay chosen in every run and under every leader. The scenario comes from
// a DSLabs test ("two clients, five servers, multiple leader changes"), which also searches from that state.
import { type Checkable, check, type Scenario, scenario } from "synod";
import { describe, expect, test } from "vitest";
import { multiPaxos } from "../../../../models/multi-paxos/index.ts";
import { type MultiPaxosState, viewOf } from "../../../../models/multi-paxos/seen/view.ts";
import { enabledIn, stateOf, stepTexts } from "../../../steps.ts";
import { sectionTitled, stepsOn } from "./scenario-page.ts";
import { optionsWith } from "./words.ts";

const section = sectionTitled("A chosen value stays chosen");
const isFull = Boolean(process.env.SYNOD_FULL);

const untilChosen = stepTexts(stepsOn(section)).slice(0, 19);

const modelWith = (set: object): Checkable<MultiPaxosState> =>
  multiPaxos({ servers: 5, clients: 2, targets: "spread", learning: "leader-only", ...set });

const viewOfModel = ({ parameters }: Checkable) => viewOf(optionsWith(parameters));

function begun(model: Checkable<MultiPaxosState>, more = ""): Scenario<MultiPaxosState> {
  const run = scenario(model.system, [...untilChosen, more].join("\n"));
  const { chosen } = viewOfModel(model)(run.end);
  expect(chosen).toMatchObject([{ slot: 0, value: "c0#1 append a1", epoch: 5 }]);
  return run;
}

/** Explores all states reachable from the end of a scenario. */
async function searchFrom(model: Checkable<MultiPaxosState>, { onwards }: Scenario<MultiPaxosState>) {
  const properties = model.properties.filter(({ kind }) => kind !== "sometimes");
  const { distinct, frontier, properties: judged } = await check({ ...model, system: onwards, properties });
  return { distinct, frontier, broken: judged.filter(({ status }) => status !== "held").map(({ name }) => name) };
}

describe("once chosen, a1 stays chosen", () => {
  test.runIf(isFull)(
    "in every run with one more leader, when messages that no server is waiting for are lost",
    async () => {
      const model = modelWith({ epochs: 7, losses: 9 });
      const lost = [
        ...["server 1", "server 3", "server 4"].map((to) => `server 0 -/> ${to} accept is lost epoch 0`),
        ...["server 0", "server 3", "server 4"].map((to) => `server 1 -/> ${to} accept is lost epoch 1`),
        "server 1 -/> server 2 prepare is lost epoch 1",
        "server 0 -/> server 1 promise is lost epoch 1",
        "server 0 -/> server 2 prepare is lost epoch 5",
      ];
      // The votes of server 2 in epochs 0 and 1 are still in flight.
      expect(await searchFrom(model, begun(model, lost.join("\n")))).toEqual({
        distinct: 518_128,
        frontier: 0,
        broken: [],
      });
    },
  );

  test.runIf(isFull)(
    "in every run with one more leader",
    async () => {
      const model = modelWith({ epochs: 7 });
      expect(await searchFrom(model, begun(model))).toEqual({ distinct: 2_590_640, frontier: 0, broken: [] });
    },
    300_000,
  );

  test("in random runs with three more leaders", () => {
    const model = modelWith({ epochs: 9, resends: 1 });
    const { onwards } = begun(model);
    const led = new Set<number>();
    const random = randomFrom(1);
    for (let run = 0; run < 25; run++) {
      const { chosen, proposals } = viewOfModel(model)(walk(onwards, random, 120));
      expect(new Set(chosen.map(({ value }) => value))).toEqual(new Set(["c0#1 append a1"]));
      for (const { epoch } of proposals) led.add(epoch);
    }
    expect([...led].sort((a, b) => a - b)).toEqual([0, 1, 5, 6, 7, 8]);
  });
});

/** Returns the state after the given number of random steps. */
function walk(system: Scenario<MultiPaxosState>["onwards"], random: () => number, steps: number): MultiPaxosState {
  let values = system.initial[0] ?? [];
  for (let step = 0; step < steps; step++) {
    const enabled = enabledIn(system, values);
    values = enabled[Math.floor(random() * enabled.length)]?.after ?? values;
  }
  return stateOf(system, values);
}

/**
 * A deterministic source of numbers from 0 to 1 (a linear congruential generator with the constants from Numerical
 * Recipes).
 */
function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
}
