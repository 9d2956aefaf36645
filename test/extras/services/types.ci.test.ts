// Calls are typed from their handlers. `npm run typecheck` fails if a line that must not compile does.
import { at, defineProcess, later } from "synod/services";
import { expect, test } from "vitest";

const shop = defineProcess({
  name: "shop",
  initial: () => ({ sold: 0 }),
  on: {
    buy(self, { pieces }: { pieces: number }) {
      self.sold += pieces;
      return `${pieces} pieces`;
    },
    wait: (self) => (self.sold > 0 ? self.sold : later),
  },
  flows: {
    // When a process calls itself, TypeScript needs an explicit return type.
    order(_, { pieces }: { pieces: number }): Promise<{ bill: string }> {
      return at<typeof shop>("shop 0")
        .buy({ pieces })
        .then((bill) => ({ bill }));
    },
  },
});

async function client(): Promise<void> {
  const remote = at<typeof shop>("shop 0");
  const text: string = await remote.buy({ pieces: 2 });
  const count: number = await remote.wait();
  const { bill }: { bill: string } = await remote.order({ pieces: 1 });
  const both: [string, number] = await Promise.all([remote.buy({ pieces: 1 }), remote.wait()]);
  const first: string | number = await Promise.race([remote.buy({ pieces: 1 }), remote.wait()]);
  // @ts-expect-error
  const wrong: number = await remote.buy({ pieces: 2 });
  // @ts-expect-error
  await remote.buy({ pieces: "2" });
  // @ts-expect-error
  await remote.buy();
  // @ts-expect-error
  await remote.sell({ pieces: 2 });
  // @ts-expect-error
  at<typeof shop>("shop");
  void [text, count, bill, both, first, wrong];
}

test("a process keeps the names of its handlers and flows", () => {
  expect(client).toBeTypeOf("function");
  expect(Object.keys(shop.on)).toEqual(["buy", "wait", "order", "answer"]);
});
