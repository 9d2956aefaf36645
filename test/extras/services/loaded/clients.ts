/** Flows that run a test's code once and store how it ended. */
import { Failure, type Scope } from "synod/services";

/** Stores the text of a result or a failure. */
export async function storeOutcome(
  { here }: Scope<{ result: string | null }>,
  code: () => PromiseLike<unknown>,
  toText: (result: unknown) => string,
) {
  let result: string;
  try {
    result = toText(await code());
  } catch (failure) {
    // Catching everything shows that the client cannot hide an invalid statement.
    result = failure instanceof Failure ? `!${failure.message}` : "caught";
  }
  await here((self) => {
    self.result = result;
  });
}
