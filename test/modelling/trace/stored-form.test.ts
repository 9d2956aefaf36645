// The stored form of a changed value skips what the step has left as it was, and nothing else.

import { expect, test } from "vitest";
import { freeze } from "../../../src/modelling/values/purity/freeze.ts";
import { toInternedForm } from "../../../src/modelling/values/stored-form.ts";

test("a changed value is stored as a new one would be", () => {
  const old = toInternedForm({
    log: [{ id: 0 }, undefined],
    byName: new Map([["a", { id: 0 }]]),
    byKey: new Map([[{ id: 0 }, "old"]]),
    members: new Set([{ id: 0 }]),
  });
  const log: unknown[] = [old.log[0]];
  log[2] = { id: 1, note: undefined };
  const changed = {
    log,
    byName: new Map<string, object>([...old.byName, ["b", { note: undefined }]]),
    byKey: new Map([...old.byKey, [{ id: 0 }, "new"]]),
    members: new Set([...old.members, { id: 0, note: undefined }]),
    absent: undefined,
  };
  const stored = toInternedForm(changed, old);
  expect(stored).toStrictEqual({
    log: [{ id: 0 }, undefined, { id: 1 }],
    byName: new Map(Object.entries({ a: { id: 0 }, b: {} })),
    byKey: new Map([[{ id: 0 }, "new"]]),
    members: new Set([{ id: 0 }]),
  });
  expect([stored, stored.log, stored.log[2], stored.byName.get("b")].every(Object.isFrozen)).toBe(true);
});

test("parts are not skipped if the old value was not in stored form itself", () => {
  const old = freeze([{ note: undefined }], true);
  expect(toInternedForm([...old, 1], old)).toStrictEqual([{}, 1]);
});

test("freezing a changed value does not look at its old parts", () => {
  let looks = 0;
  const isExtensible = (target: object) => ++looks > 0 && Object.isExtensible(target);
  const row = new Proxy(Object.freeze({}), { isExtensible });
  const old = freeze({ log: [row], byName: new Map([["a", row]]), members: new Set([row]), row }, true);
  const added = { id: 1 };
  looks = 0;
  freeze({ log: [row, added], byName: new Map(old.byName), members: new Set(old.members), row }, true, old);
  expect({ looks, isFrozen: Object.isFrozen(added) }).toEqual({ looks: 0, isFrozen: true });
});
