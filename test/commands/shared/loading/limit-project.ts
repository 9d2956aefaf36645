/** A project that exports a limit, which is 2 only if it is loaded correctly. */
import { expect } from "vitest";
import type { gitProject } from "../../../support/git-project.ts";

export const MODEL = `import { always, defineModel, transitionSystem, violation } from "synod";
import { limit } from "./limit.js";
if (limit !== 2) throw new Error("the limit is " + limit);
const next = ({ n }) => (n < limit ? { n: n + 1 } : undefined);
export default defineModel({ name: "counter", about: "counts", build: () => ({
  system: transitionSystem({ initial: { n: 0 }, actions: [{ name: "add", reads: ["n"], next }] }),
  properties: [always("small", ({ n }) => (n <= 2 ? undefined : violation("too large")))],
}) });
`;

export const TWO = "export const limit: number = 2;";
export const reexport = (specifier: string) => `export { limit } from "${specifier}";`;
export const configure = (compilerOptions: object, more = {}) => JSON.stringify({ compilerOptions, ...more });

/** A field without a value emits no code up to the target es2021. With a later one, it is reset to undefined. */
export const FIELD = `class Settings { constructor(given: object) { Object.assign(this, given); } }
class Limits extends Settings { most?: number; }
export const limit = new Limits({ most: 2 }).most;`;

export async function expectBothToLoad({ synod }: ReturnType<typeof gitProject>, model: string, env = {}) {
  expect(await synod(["check", model], env)).toMatchObject({ code: 0, stderr: "" });
  const mutated = await synod(["mutants", model, "--mutate", `${model}:4`, "--workers", "1"], env);
  expect(mutated).toMatchObject({ code: 0, stderr: "", stdout: expect.stringContaining("6 mutants: 4 caught") });
}

export const OWN_TSCONFIG = {
  "tsconfig.json": configure({ target: "es2022" }),
  "limit.ts": reexport("./lib/index.js"),
  "lib/tsconfig.json": configure({ target: "es2020", paths: { "@field": ["./field.ts"] } }),
  "lib/index.ts": reexport("@field"),
  "lib/field.ts": FIELD,
};
