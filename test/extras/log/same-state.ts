/** Compares the state of a served program with that of the program itself. */
import * as fc from "fast-check";
import { expect } from "vitest";
import { toJson } from "../../../extras/log/host/index.ts";
import { type Commands, table } from "../../../extras/log/index.ts";
import { CONSTANTS, FAULTY, INITIAL, PURE } from "./idioms.ts";

/** Loads the commands as a new process would. `Function` compiles in sloppy mode by default. */
export function loaded(
  bodies = { ...PURE, ...FAULTY },
  isStrict = false,
): { initial: unknown; commands: Commands<unknown> } {
  const commands = Object.entries(bodies).map(([name, body]) => `${name}(s, n, k) { ${body} }`);
  const source = `${CONSTANTS} return { initial: ${INITIAL}, commands: { ${commands}, all: (s) => ({ reply: s }) } };`;
  return new Function("table", isStrict ? `"use strict"; ${source}` : source)(table);
}

export const stepsOf = (restartEvery: number) =>
  fc.array(
    fc.record({
      name: fc.constantFrom(...Object.keys({ ...PURE, ...FAULTY })),
      args: fc.tuple(fc.nat(2), fc.constantFrom("b", "a", "2", "1", "#map")),
      restarts: fc.nat(restartEvery - 1).map((each) => each === 1),
    }),
    { minLength: 10, maxLength: 40, size: "max" },
  );

type Steps = ReturnType<typeof stepsOf> extends fc.Arbitrary<infer Each> ? Each : never;

interface Subject {
  call(name: string, args: readonly unknown[]): Promise<{ readonly value?: unknown; readonly kind?: string }>;
  restart(): Promise<void>;
}

/** Compares replies and states as JSON, in which order counts. Returns the number of accepted commands. */
export async function compare(steps: Steps, subject: Subject): Promise<number> {
  const plain = loaded();
  let state = plain.initial;
  let accepted = 0;
  for (const { name, args, restarts } of steps) {
    if (restarts) await subject.restart();
    const { value, kind } = await subject.call(name, args);
    if (kind === undefined) {
      const result = plain.commands[name]?.(state, ...args) as { state?: unknown; next?: unknown; reply?: unknown };
      state = result.state ?? result.next ?? state;
      expect(toJson([value]), name).toBe(toJson([result.reply]));
      accepted++;
    } else expect(FAULTY, kind).toHaveProperty(name);
    expect(toJson((await subject.call("all", [])).value), name).toBe(toJson(state));
  }
  return accepted;
}
