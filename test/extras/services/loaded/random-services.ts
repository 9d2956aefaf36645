/** The flow of a random service. */
import { call, Failure, type Scope, within } from "synod/services";
import { done, type Op } from "../plain-calls.ts";

export async function runOperations({ here }: Scope<{ memory: number }>, ops: readonly Op[]) {
  let value = 0;
  for (let place = 0; place < ops.length; place++) {
    const op = ops[place] as Op;
    if (op.kind === "skip") place += value === 1 ? 1 : 0;
    else if (op.kind === "all") {
      const request = { value };
      await Promise.all(
        op.calls.map(async ({ to, does }) => {
          value = await call<number>(`server ${to}`, does, request);
        }),
      );
    } else if (op.kind === "here") {
      const before = value;
      value = await here((self) => {
        const [memory, next] = done(self.memory, op.does, before);
        self.memory = memory;
        return next;
      });
    } else {
      const answer = call<number>(`server ${op.to}`, op.does, { value });
      try {
        value = await (op.isWithin ? within(answer) : answer);
      } catch (failure) {
        if (!(failure instanceof Failure)) throw failure;
        value = 0;
      }
    }
  }
}
