import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { temporaryFolder } from "./folder.ts";
import { findProgram } from "./programs.ts";

const folder = temporaryFolder("programs");

afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

test("a program is found under any of its names", () => {
  writeFileSync(join(folder, "synod-present"), "");
  expect(findProgram(["synod-absent", "synod-present"], [folder])).toBe(join(folder, "synod-present"));
});

test("a missing program is a warning, but an error in CI", () => {
  const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
  vi.stubEnv("CI", undefined);
  expect(findProgram(["synod-absent"])).toBeUndefined();
  expect(warn).toHaveBeenCalledOnce();
  vi.stubEnv("CI", "true");
  expect(() => findProgram(["synod-absent"])).toThrow("synod-absent is not installed");
});
