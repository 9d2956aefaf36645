// TypeScript in a CommonJS project, with a class instance as the definition of the model.
import { always, defineModel, violation } from "synod";
import { type Counter, counterSystem } from "../counter.ts";

class CounterModel {
  readonly name = "typescript-class";
  readonly about = "a counter";
  readonly limit = 2;
  readonly build = () => ({ system: counterSystem, properties: [this.bounded()] });

  private bounded() {
    return always<Counter>("bounded", ({ nodes }) =>
      nodes.counter.some(({ count }) => count > this.limit) ? violation("the count is too high") : undefined,
    );
  }
}

export const model = defineModel(new CounterModel());
