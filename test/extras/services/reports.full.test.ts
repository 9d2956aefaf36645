// What the checker's reports say about calls.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { actorSystem, always, bag, type Checkable, check, choice, defineModel, violation } from "synod";
import { at, defineProcess } from "synod/services";
import { expect, test } from "vitest";
import { drawn } from "../../report/browser/runs.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { replay } from "../../support/steps.ts";

const root = join(import.meta.dirname, "../../..");
const folder = temporaryFolder("service-reports");

test("a JSON report with late calls matches the schema", async () => {
  const schema = JSON.parse(readFileSync(join(root, "schemas/report.schema.json"), "utf8"));
  const validate = new Ajv2020({ strict: true, allowUnionTypes: true, allErrors: true }).compile(schema);
  const model = join(root, "extras/services/examples/payments.ts/lost-job");
  const { code, stdout } = await run(folder, ["check", model, "--reporter", "json"]);
  validate(JSON.parse(stdout));
  expect({ code, errors: validate.errors }).toEqual({ code: 0, errors: null });
});

const surcharge = {
  parameters: { bug: choice({ default: "none", of: ["none", "surcharge"], about: "a seeded bug" }) },
  configurations: [
    { name: "", about: "an item costs 1" },
    { name: "surcharge", about: "an item costs 2", set: { bug: "surcharge" }, expect: { violates: "within-budget" } },
  ],
} as const;

/** Two customers each buy an item. A call returns the running total, so the bug changes the result of both steps. */
const shop = (budget: number) =>
  defineModel({
    name: "shop",
    about: "adds up prices",
    ...surcharge,
    build: ({ bug }) => {
      const register = defineProcess({
        name: "register",
        initial: () => ({ total: 0 }),
        on: {
          buy(self) {
            self.total += bug === "none" ? 1 : 2;
            return self.total;
          },
        },
      });
      const customer = defineProcess({
        name: "customer",
        once: { main: () => at<typeof register>("register 0").buy() },
      });
      const nodes = { register: [register], customer: [customer, customer] };
      return {
        system: actorSystem({ nodes, network: bag({ noop: "leave" }) }),
        properties: [
          always<{ nodes: { register: readonly { total: number }[] } }>("within-budget", (state) =>
            state.nodes.register.some(({ total }) => total > budget) ? violation("too expensive") : undefined,
          ),
        ],
      };
    },
  });

async function causeIn<State>(model: Checkable<State>) {
  const { properties } = await check(model);
  const steps = properties[0]?.counterexample?.steps ?? [];
  return drawn(model, replay(model.system, 0, steps)).explanation?.cause;
}

test("a call still counts as happening if it returns a different result without the bug", async () => {
  expect(await causeIn(shop(3).configured("surcharge"))).toMatchObject({
    step: 1,
    happened: ["total: 0 → 2", "returns 2"],
    expected: ["total: 0 → 1", "returns 1"],
    isSufficient: true,
  });
});

test("a correction is not sufficient if a later call with a different result still violates the property", async () => {
  const insufficient = { step: 1, expected: ["total: 0 → 1", expect.any(String)], isSufficient: false };
  expect(await causeIn(shop(2).configured("surcharge"))).toMatchObject(insufficient);
});
