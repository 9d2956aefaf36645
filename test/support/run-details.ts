/** `fc.assert` returns nothing and throws for a failure, but some tests need the counterexample or the report. */
import * as fc from "fast-check";

/** Runs a property, and returns the outcome even if it fails. An exception from an arbitrary still rejects. */
export async function detailsOf<Values>(
  property: fc.Property<Values>,
  parameters: fc.Parameters<NoInfer<Values>> = {},
): Promise<fc.RunDetails<Values>> {
  const { promise, resolve } = Promise.withResolvers<fc.RunDetails<Values>>();
  const plugins = [...(parameters.plugins ?? []), () => ({ onAllRunsComplete: resolve })];
  // The default plugin is the reporter. It would throw, and save the trace of each run that it prints.
  await fc.assert(property, { ...parameters, plugins, noDefaultPlugins: true });
  return promise;
}

/** Returns the message that `fc.assert` would have thrown, or an empty string if the property held. */
export async function reportOf<Values>(details: fc.RunDetails<Values>): Promise<string> {
  try {
    await fc.defaultReporter()<Values>(0, new Map()).onAllRunsComplete?.(details);
  } catch (thrown) {
    return (thrown as Error).message;
  }
  return "";
}
