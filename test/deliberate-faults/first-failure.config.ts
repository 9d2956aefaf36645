/** The Vitest configuration for an edited copy. It stops at the first failure and records its kind. */
import { writeFileSync } from "node:fs";
import { mergeConfig } from "vitest/config";
import type { Reporter, SerializedError } from "vitest/node";
import projectConfig from "../../vitest.config.ts";

export interface RunResult {
  readonly kind: "failed assertion" | "other failure" | "no failure";
  readonly detail: string;
}

/** fast-check wraps whatever a property throws, so the innermost error decides. */
const rootCauseOf = (error: SerializedError): SerializedError => (error.cause ? rootCauseOf(error.cause) : error);

function resultOf(error: SerializedError, test: string): RunResult {
  const { name = "", message } = rootCauseOf(error);
  // Vitest prefixes the name of a cause with "Caused by: ".
  const isAssertion = name.endsWith("AssertionError") || /^Snapshot `.*` mismatched/.test(message);
  return { kind: isAssertion ? "failed assertion" : "other failure", detail: `${test}: ${name}: ${message}` };
}

const write = (result: RunResult) => writeFileSync(String(process.env.RESULT_FILE), JSON.stringify(result));

const reporter: Reporter = {
  onTestRunEnd(modules, unhandled, reason) {
    const [failed] = modules.flatMap(({ children }) => [...children.allTests("failed")]);
    const [error] = failed?.result().errors ?? [];
    if (failed && error) return write(resultOf(error, failed.fullName));

    const outsideTests = [...modules.flatMap((each) => each.errors()), ...unhandled];
    if (reason !== "passed" || outsideTests.length > 0)
      return write({ kind: "other failure", detail: outsideTests.map(({ message }) => message).join("\n") });

    const passed = modules.flatMap(({ children }) => [...children.allTests("passed")]);
    write({ kind: "no failure", detail: `${passed.length} passed` });
  },
};

/** The runner decides when to build. */
const withoutBuild = { ...projectConfig, test: { ...projectConfig.test, globalSetup: [] } };

export default mergeConfig(withoutBuild, {
  test: {
    bail: 1,
    reporters: [reporter],
    setupFiles: ["test/deliberate-faults/no-shrinking.ts"],
    // The default is in node_modules, which the copy shares with the repository.
    experimental: { fsModuleCachePath: "reports/module-cache" },
  },
});
