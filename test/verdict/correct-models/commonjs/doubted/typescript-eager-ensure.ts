// TypeScript in a CommonJS project, with an eagerly created violation.
import { always, defineModel, type Finding, violation } from "synod";
import { type Counter, counterSystem } from "../counter.ts";

const ensure = (isOk: boolean, finding: Finding) => (isOk ? undefined : finding);
const bounded = always<Counter>("bounded", ({ nodes }) =>
  ensure(
    nodes.counter.every(({ count }) => count <= 2),
    violation("the count exceeds 2"),
  ),
);

export default defineModel({
  name: "typescript-eager-ensure",
  about: "a counter",
  build: () => ({ system: counterSystem, properties: [bounded] }),
});
