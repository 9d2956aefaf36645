import { expect, test } from "vitest";
import { Corpus } from "../../../../src/random/simulate/guided/corpus.ts";
import { Random } from "../../../../src/random/walk/random.ts";

test("a key that turns up late is chosen more often than those that have been tried", () => {
  const corpus = new Corpus<{ key: number; length: number; cost: number }>(1);
  const random = new Random(1);
  const offer = (key: number) => {
    const saved = { key, length: 1, cost: 0 };
    corpus.offer({ ...saved, number: key, save: () => saved }, 2 * key);
  };
  const picks = (count: number) => Array.from({ length: count }, () => corpus.pick(random).key);
  for (const key of [1, 2, 3]) offer(key);
  picks(300);
  offer(4);
  expect(picks(20).filter((key) => key === 4).length).toBeGreaterThan(15);
});
