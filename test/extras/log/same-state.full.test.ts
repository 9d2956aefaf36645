// Long random series of commands give a server the same state as its program.
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fromJson, toJson } from "../../../extras/log/host/index.ts";
import { connect, serve } from "../../../extras/log/index.ts";
import { commandText, programOf, replyIn } from "../../../extras/log/log.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";
import { compare, loaded, stepsOf } from "./same-state.ts";

const folder = temporaryFolder("same-state");
const reloaded = (state: unknown) => fromJson(toJson(state));

test("random commands have the same effect on a program that is reloaded", { timeout: 900_000 }, async () => {
  let [accepted, all] = [0, 0];
  const property = fc.property(stepsOf(4), fc.boolean(), async (steps, isStrict) => {
    let program = programOf(loaded(undefined, isStrict));
    let state = program.initial;
    all += steps.length;
    accepted += await compare(steps, {
      async call(name, args) {
        const outcome = program.apply(state, commandText(name, args));
        state = outcome.state;
        return replyIn(outcome.reply);
      },
      async restart() {
        program = programOf(loaded(undefined, isStrict));
        state = reloaded(state);
      },
    });
  });
  await fc.assert(property, { seed: 68, numRuns: 1_000 });
  expect(accepted / all).toBeGreaterThan(0.75);
});

test("random commands have the same effect on a server that restarts", { timeout: 900_000 }, async () => {
  let [accepted, all, runs] = [0, 0, 0];
  const property = fc.property(stepsOf(10), async (steps) => {
    const servers = await freeEndpoints(1);
    // Every restart loads a snapshot, because one is taken after 100 commands.
    const options = { servers, self: 0, folder: join(folder, `${runs++}`) };
    let server = serve(loaded(), { ...options, isFirstStart: true });
    const client = connect(loaded() as never, { servers }) as unknown as Record<string, Calling>;
    const call = (name: string, args: readonly unknown[] = []) => (client[name] as Calling)(...args);
    try {
      all += steps.length;
      accepted += await compare(steps, {
        call: (name, args) =>
          call(name, args).then(
            (value) => ({ value }),
            ({ kind }) => ({ kind }),
          ),
        async restart() {
          await Promise.all(Array.from({ length: 100 }, () => call("position", [0, "a"])));
          await server.close();
          server = serve(loaded(), options);
        },
      });
    } finally {
      await call("close");
      await server.close();
    }
  });
  await fc.assert(property, { seed: 68, numRuns: 20, endOnFailure: true });
  expect(accepted / all).toBeGreaterThan(0.7);
});
type Calling = (...args: unknown[]) => Promise<unknown>;
