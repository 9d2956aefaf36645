import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll } from "vitest";

/** For folders whose files import `synod`, or something else that is installed here. */
export const IN_REPOSITORY = join(import.meta.dirname, "../reports");

/** Makes a folder that is removed after the tests of the file, or of the `describe`, that asks for it. */
export function temporaryFolder(name: string, parent = tmpdir()): string {
  const folder = mkdtempSync(join(parent, `synod-${name}-`));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
