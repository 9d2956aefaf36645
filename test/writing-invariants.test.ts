// Runs docs/guides/writing-invariants.md in a project that has installed the package, and docs/guides/liveness.md in a
// copy of this repository. After an intentional change, update the pages with `SYNOD_FULL=1 npx vitest run
// test/writing-invariants.test.ts -u` and review the diff.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "./folder.ts";
import { installedIn, programOfNpx, typeErrorsIn } from "./installed.ts";
import { copyRepository } from "./repository.ts";
import { expectAsShown } from "./walkthrough.ts";

const root = join(import.meta.dirname, "..");
const pageOf = (name: string) => join(root, `docs/guides/${name}.md`);
const temp = temporaryFolder("writing-invariants", IN_REPOSITORY);
const copies = temporaryFolder("liveness-guide");

/** In milliseconds. The timeout is long because each command on a page spawns a process. */
const A_PROCESS_EACH = 600_000;

test("the guide to invariants shows what its commands print, and has no type errors", {
  timeout: A_PROCESS_EACH,
}, async () => {
  const folder = installedIn(temp, "invariants");
  await expectAsShown(pageOf("writing-invariants"), { folder, programOf: programOfNpx });
  expect(typeErrorsIn(folder, { module: "nodenext" }, ["*.ts"])).toBe("");
});

/** Runs a package.json script without npm. */
function programOfScript(command: string): readonly string[] {
  const [npm, run, script = "", ...args] = command.split(" ");
  expect([npm, run]).toEqual(["npm", "run"]);
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  return ["sh", "-c", `PATH="${root}/node_modules/.bin:$PATH"; ${scripts[script]} "$@"`, "sh", ...args.slice(1)];
}

test("the guide to liveness shows what its commands print", { timeout: A_PROCESS_EACH }, async () => {
  // The type check covers bench/, which imports from test/.
  const folder = copyRepository(join(copies, "liveness"), { withTests: true });
  await expectAsShown(pageOf("liveness"), { folder, programOf: programOfScript });
});
