/**
 * Trusted reducers ship with Synod and run no user code on the state. An Immer draft and the purity audit, which reruns
 * a reducer to compare the results, cost many times as much as such a reducer, and would report nothing that concerns
 * the user. So a trusted reducer runs only once per call, on a plain copy of the state, and is audited in Synod's tests
 * instead.
 */
import {
  callUserCode,
  createRecordingContext,
  deepCopy,
  freeze,
  isObject,
  type Stimulus,
  TRUSTED,
  toReaction,
  toSnapshotBytes,
  type Value,
} from "../internal.ts";

/** Marks a reducer as trusted, and returns it. If `like` is given, marks it only if `like` is trusted. */
export function trusted<Reducer extends object>(reducer: Reducer, like?: object): Reducer {
  return like === undefined || TRUSTED in like ? Object.assign(reducer, { [TRUSTED]: reactOnCopy }) : reducer;
}

/** Runs a reducer on a plain copy of the state. Unchanged parts keep their identity. */
const reactOnCopy: Stimulus["react"] = (identity, local, stimulus, answers) => {
  const { context, finishWith } = createRecordingContext(identity, stimulus, answers, () => local);
  const copy = deepCopy(local) as object;
  callUserCode(stimulus.what, () => stimulus.run(copy, context));
  return toReaction(local, finishWith(toSnapshotBytes(freeze(shareUnchangedParts(local, copy), true))));
};

/** Returns `before` if `after` is equal to it. Otherwise returns `after`, reusing the unchanged parts of `before`. */
function shareUnchangedParts(before: Value, after: Value): Value {
  const isComparable = Array.isArray(after) ? Array.isArray(before) : isRecord(before) && isRecord(after);
  // A frozen part comes from a message, and was not copied.
  if (!isComparable || Object.isFrozen(after)) return after;
  const [old, fresh] = [before, after] as [Record<string, Value>, Record<string, Value>];
  const names = Object.keys(fresh);
  const oldNames = Object.keys(old);
  let isSame = names.length === oldNames.length && names.every((name, at) => name === oldNames[at]);
  for (const name of names) {
    if (Object.hasOwn(old, name) && old[name] !== fresh[name]) {
      fresh[name] = shareUnchangedParts(old[name], fresh[name]);
      isSame &&= fresh[name] === old[name];
    }
  }
  return isSame ? before : after;
}

const isRecord = (value: Value) => isObject(value) && Object.getPrototypeOf(value) === Object.prototype;
