/**
 * Generates the source of random `async` functions. Every call carries the value of a counter that all of the program's
 * code increments, so its request shows the order of the microtasks before it.
 */
import * as fc from "fast-check";

const failure = fc.constantFrom('new Refused("no")', 'new Error("bad")');
const kind = (name: string, source: fc.Arbitrary<string>) => source.map((text) => `/* ${name} */ ${text}`);

const { block } = fc.letrec<Record<"promise" | "statement" | "block" | "generator" | "iterable", string>>((tie) => {
  const depthIdentifier = fc.createDepthIdentifier();
  const promise = tie("promise");
  const body = tie("block");
  const nested = (...options: fc.Arbitrary<string>[]) => fc.oneof({ maxDepth: 4, depthIdentifier }, ...options);
  const call = fc.constant("call(tick++)");
  const combinator = fc.constantFrom("all", "allSettled", "race", "any");
  const parts = fc.array(promise, { minLength: 1, maxLength: 3 });
  return {
    promise: nested(
      call,
      call,
      fc.constant("Promise.resolve(tick++)"),
      failure.map((error) => `Promise.reject(${error})`),
      kind("timer", fc.constant("new Promise((resolve) => setTimeout(resolve, 5, tick++))")),
      kind(
        "function",
        body.map((text) => `(async () => { ${text} })()`),
      ),
      kind(
        "function",
        body.map((text) => `(async () => { ${text} })()`),
      ),
      kind(
        "combinator",
        fc.tuple(combinator, parts).map(([name, all]) => `Promise.${name}([${all.join(", ")}])`),
      ),
      kind(
        "combinator",
        fc.tuple(combinator, parts).map(([name, all]) => `Promise.${name}([${all.join(", ")}])`),
      ),
      kind(
        "chain",
        fc
          .tuple(promise, fc.constantFrom("then", "catch", "finally"), fc.oneof(promise, fc.constant("tick++")))
          .map(([first, method, next]) => `${first}.${method}(() => ${next})`),
      ),
      kind(
        "thenable",
        promise.map((text) => `Promise.resolve({ then: (yes, no) => ${text}.then(yes, no) })`),
      ),
      kind(
        "timeout",
        promise.map((text) => `timed(${text})`),
      ),
    ),
    statement: nested(
      promise.map((text) => `note(await ${text});`),
      promise.map((text) => `note(await ${text});`),
      promise.map((text) => `${text}.then(note, note);`),
      fc.tuple(promise, body).map(([early, between]) => `{ const early = ${early}; ${between} note(await early); }`),
      fc.constant("await null; tick++;"),
      fc.constant("queueMicrotask(() => tick++);"),
      fc.constant("process.nextTick(() => tick++);"),
      promise.map((text) => `if (tick % 3 === 0) return ${text};`),
      failure.map((error) => `if (tick % 3 === 1) throw ${error};`),
      kind(
        "catch",
        fc.tuple(body, body).map(([one, two]) => `try { ${one} } catch (error) { note(error); ${two} }`),
      ),
      kind(
        "finally",
        fc.tuple(body, body).map(([one, two]) => `try { ${one} } finally { ${two} }`),
      ),
      kind(
        "loop",
        body.map((text) => `for (const _ of [0, 1]) { ${text} }`),
      ),
      kind(
        "generator",
        fc
          .tuple(tie("iterable"), body, fc.constantFrom("", "break;"))
          .map(([iterable, each, end]) => `for await (const item of ${iterable}) { note(item); ${each} ${end} }`),
      ),
      kind(
        "generator",
        fc
          .tuple(tie("generator"), fc.constantFrom("next", "return", "throw"))
          .map(
            ([generator, method]) =>
              `{ const it = ${generator}; note(await Promise.allSettled([it.next(), it.${method}(1), it.next()])); }`,
          ),
      ),
    ),
    generator: fc
      .tuple(
        body,
        fc.oneof(
          promise.map((item) => `yield ${item}`),
          tie("iterable").map((inner) => `yield* ${inner}`),
        ),
      )
      .map(([first, next]) => `(async function* () { try { ${first} ${next}; yield 1; } finally { tick++; } })()`),
    iterable: nested(
      parts.map((all) => `[${all.join(", ")}].values()`),
      parts.map((all) => `(function* () { yield* [${all.join(", ")}]; })()`),
      tie("generator"),
      tie("generator"),
    ),
    block: fc.array(tie("statement"), { minLength: 1, maxLength: 3 }).map((statements) => statements.join(" ")),
  };
});

/**
 * `note` mixes a result or an error into the counter, so that it shows in the next request. It also counts the next
 * microtasks, so that a request shows how many have passed even if no other part of the program is running.
 */
const PRELUDE = `
  let tick = 0;
  class Refused extends Error {}
  const textOf = (value) =>
    value instanceof Error ? [value instanceof Refused, value.message, value.errors?.length].join() : value;
  const spin = (left) => left > 0 && queueMicrotask(() => { tick++; spin(left - 1); });
  const note = (value) => { spin(12); tick += JSON.stringify([value], (_, part) => textOf(part)).length; };
  const timed = (work) => {
    let timer;
    const timeout = new Promise((_, reject) => { timer = setTimeout(() => reject(new Refused("late")), 5); });
    return Promise.race([work, timeout]).finally(() => clearTimeout(timer));
  };`;

/** An expression for a function that takes `call`. Its last call shows how it ended. */
export const programs = fc
  .noBias(block)
  .map(
    (text) => `async (call) => { ${PRELUDE} await (async () => { ${text} })().then(note, note); await call(tick++); }`,
  );
