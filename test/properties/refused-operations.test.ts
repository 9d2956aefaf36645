// An operation that was certainly refused has no effect, unlike one whose outcome is unknown.
import { explain, judgeHistory, keyValueStore, register } from "synod/properties";
import { expect, test } from "vitest";

const cell = register("nil");
const read = (value: string, invokedAt = 5) =>
  ({
    client: "a",
    call: { kind: "read" },
    result: { kind: "read", value },
    invokedAt,
    returnedAt: invokedAt + 1,
  }) as const;
const write = (value: string, invokedAt = 2) => ({ client: "b", call: { kind: "write", value }, invokedAt }) as const;
const refused = (value: string, invokedAt = 2) => ({ ...write(value, invokedAt), refused: true });
const error = { result: { kind: "refused" } as never, returnedAt: 3 };

test("a refused write cannot be read, and the message names it", () => {
  expect(judgeHistory([refused("2", 1), refused("3"), refused("4", 3), read("3")], cell)).toMatchObject({
    verdict: "not linearizable",
    message:
      'no order of the operations explains read → "3" by a; there is one for read → "nil": read → "nil" by a; ' +
      "write 3 by b would explain it, but was refused",
  });
});

test("a write whose outcome is unknown can be read", () => {
  for (const unknown of [write("3"), { ...write("3"), refused: false }])
    expect(judgeHistory([unknown, read("3")], cell)).toMatchObject({ verdict: "linearizable", withoutResult: 1 });
});

test("the value of a refused write can be read once a retry has written it", () => {
  const retry = { ...write("3", 3), result: { kind: "written" }, returnedAt: 4 } as const;
  expect(judgeHistory([refused("3"), retry, read("3")], cell).verdict).toBe("linearizable");
});

test("a refused operation may have a time of return", () => {
  const history = [{ ...refused("3"), returnedAt: 3 }, read("nil")];
  expect(judgeHistory(history, cell)).toEqual({ verdict: "linearizable", order: [read("nil")] });
});

test("a field `refused` hides no result, and may have another meaning", () => {
  const acknowledged = { ...refused("3"), result: { kind: "written" }, returnedAt: 3 } as const;
  expect(judgeHistory([acknowledged, read("nil")], cell).verdict).toBe("not linearizable");
  expect(judgeHistory([{ ...read("nil"), refused: "no" as never }], cell).verdict).toBe("linearizable");
});

test("a stale read gets no advice to omit it, and `show` need not accept a missing result", () => {
  const terse = {
    ...cell,
    show: (call: { kind: string }, result?: object) => call.kind + Object.keys(result as object).length,
  };
  expect(explain([read("3")], terse)?.message).toMatch(/^no order(?!.*omit)/);
  const listing = { ...cell, show: (_: unknown, result?: object) => Object.values(result as object).join(" ") };
  expect(judgeHistory([read("3")], listing).verdict).toBe("not linearizable");
});

test("a later violation does not hide the refused write", () => {
  expect(explain([refused("3"), read("3"), read("9", 8)], cell)?.message).toContain("but was refused");
});

test("a refused write is not blamed if it has another value, another key, or began too late", () => {
  expect(explain([refused("2"), refused("3", 7), read("3")], cell)?.message).not.toContain("refused");
  const put = { call: { kind: "put", key: "y", value: "3" }, invokedAt: 0, refused: true } as const;
  const get = {
    call: { kind: "get", key: "x" },
    result: { kind: "got", value: "3" },
    invokedAt: 1,
    returnedAt: 2,
  } as const;
  expect(explain([put, get], keyValueStore)?.message).not.toContain("refused");
});

test("a call that was refused as invalid does not prevent a verdict", () => {
  const invalid = [{ kind: "swap" }, { kind: "write" }].map((call) => ({ ...refused(""), call: call as never }));
  expect(judgeHistory([...invalid, read("nil")], cell).verdict).toBe("linearizable");
  expect(judgeHistory([...invalid, read("3")], cell).verdict).toBe("not linearizable");
});

test("the message spells out two results that the object shows alike", () => {
  expect(explain([{ ...write("3"), ...error }, read("nil")], cell)?.message).toBe(
    'no order of the operations explains write 3 by b with the result {"kind":"refused"}; ' +
      'there is one for write 3 with the result {"kind":"written"}: write 3 by b; ' +
      "if this result is an error, omit it, and record refused: true if the operation certainly had no effect, " +
      "or omit returnedAt if that is unknown",
  );
});
