/**
 * Async generators as ECMAScript specifies them. The bundler turns each into a generator and adds helpers to run it,
 * but those take a different number of microtasks than Node.js does. These replacements have the same interface.
 */
import { ReplayedPromise } from "../replay/promise.ts";

type Method = "next" | "throw" | "return";
type Resume = (method: Method, value: unknown) => void;

/** What the generator yields for `await`. */
class Await {
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }
}

/** What the generator yields for `yield*`. */
class Delegation extends Await {}

interface Request {
  readonly method: Method;
  readonly value: unknown;
  resolve(result: IteratorResult<unknown>): void;
  reject(reason: unknown): void;
}

/** Awaits a value, and then resumes with `method`, or with `throw` if the value is rejected. */
function awaited(value: unknown, resume: Resume, method: Method = "next"): void {
  ReplayedPromise.resolve(value).then(
    (result) => resume(method, result),
    (reason) => resume("throw", reason),
  );
}

class ReplayedGenerator {
  readonly #body: Generator;
  readonly #requests: Request[] = [];
  #state: "new" | "suspended" | "running" | "done" = "new";
  /** The iterator of a `yield*` that is in progress. */
  #delegate: AsyncIterator<unknown> | undefined;

  constructor(body: Generator) {
    this.#body = body;
  }

  next = (value: unknown) => this.#request("next", value);
  throw = (value: unknown) => this.#request("throw", value);
  return = (value: unknown) => this.#request("return", value);

  [Symbol.asyncIterator](): this {
    return this;
  }

  #request(method: Method, value: unknown) {
    const { promise, ...settlers } = ReplayedPromise.withResolvers<IteratorResult<unknown>>();
    this.#requests.push({ method, value, ...settlers });
    this.#serve();
    return promise;
  }

  /** Starts the oldest request, unless one is in progress. */
  #serve(): void {
    const [request] = this.#requests;
    if (request === undefined || this.#state === "running") return;
    const { method, value } = request;
    const isDone = this.#state === "done" || (this.#state === "new" && method !== "next");
    const resume = isDone ? this.#finish : this.#delegate ? this.#forward : this.#resume;
    this.#state = "running";
    if (method === "return") awaited(value, resume, "return");
    else resume(method, isDone && method === "next" ? undefined : value);
  }

  readonly #finish: Resume = (method, value) => {
    const request = this.#requests.shift();
    this.#state = "done";
    if (method === "throw") request?.reject(value);
    else request?.resolve({ value, done: true });
    this.#serve();
  };

  #yield(value: unknown): void {
    this.#state = "suspended";
    this.#requests.shift()?.resolve({ value, done: false });
    this.#serve();
  }

  readonly #resume: Resume = (method, given) => {
    let step: IteratorResult<unknown>;
    this.#delegate = undefined;
    try {
      step = this.#body[method](given);
    } catch (thrown) {
      this.#finish("throw", thrown);
      return;
    }
    const { done, value } = step;
    if (done) this.#finish("return", value);
    else if (value instanceof Delegation) {
      this.#delegate = value.value as AsyncIterator<unknown>;
      this.#forward("next", undefined);
    } else if (value instanceof Await) awaited(value.value, this.#resume);
    else awaited(value, (how, item) => (how === "throw" ? this.#resume(how, item) : this.#yield(item)));
  };

  /** Forwards a request to the iterator of `yield*`. */
  readonly #forward: Resume = (method, given) => {
    const receive: Resume = (how, result) => {
      if (how === "throw") return this.#resume(how, result);
      const { done, value } = result as IteratorResult<unknown>;
      return done ? this.#resume(method === "return" ? method : "next", value) : this.#yield(value);
    };
    try {
      if (this.#delegate?.[method] === undefined) awaited(given, this.#resume, method);
      else awaited(this.#delegate[method](given), receive);
    } catch (thrown) {
      this.#resume("throw", thrown);
    }
  };
}

/** Returns an async iterator for an async or sync iterable. */
function asyncIteratorOf(iterable: AsyncIterable<unknown> | Iterable<unknown>): object {
  if (Symbol.asyncIterator in Object(iterable)) return (iterable as AsyncIterable<unknown>)[Symbol.asyncIterator]();
  const iterator = (iterable as Iterable<unknown>)[Symbol.iterator]();
  const forwarding = (method: Method) => (given: unknown) => {
    const { promise, resolve, reject } = ReplayedPromise.withResolvers();
    const close = (reason: unknown) => {
      try {
        iterator.return?.();
      } catch {
        // The first error takes precedence.
      }
      reject(reason);
    };
    try {
      const result = iterator[method]?.(given);
      if (result !== undefined) {
        const { value, done } = result;
        // A synchronous iterator is closed when iterating over it asynchronously fails.
        const fail = !done && method !== "return" ? close : reject;
        ReplayedPromise.resolve(value).then((item) => resolve({ value: item, done }), fail);
      } else if (method !== "throw") resolve({ value: given, done: true });
      else close(new TypeError("The iterator does not provide a 'throw' method."));
    } catch (thrown) {
      reject(thrown);
    }
    return promise;
  };
  return {
    next: forwarding("next"),
    return: forwarding("return"),
    throw: forwarding("throw"),
  };
}

/** The replacements, keyed by the names of the bundler's helpers. */
export const HELPERS = {
  __await: Await,
  __forAwait: asyncIteratorOf,
  __asyncGenerator: (self: unknown, given: unknown[] | null, body: (...given: unknown[]) => Generator) =>
    new ReplayedGenerator(body.apply(self, given ?? [])),
  // The bundler uses this in all generators, so it cannot know whether to await.
  __yieldStar: (iterable: unknown) => iterable,
  /** Wraps the operand of `yield*` in an async generator. */
  *__delegate(iterable: AsyncIterable<unknown> | Iterable<unknown>): Generator<unknown, unknown> {
    return yield new Delegation(asyncIteratorOf(iterable));
  },
};
