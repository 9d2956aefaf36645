/** Finds the words in which a phrase differs from the most similar of some others, for cause.tsx to highlight. */

export interface ComparedWord {
  readonly text: string;
  readonly differs: boolean;
}

/** Punctuation and spaces count as words, so that the pieces add up to the phrase. */
const splitWords = (phrase: string): string[] => phrase.match(/[\p{L}\p{N}_]+|./gsu) ?? [];

export function markDifferingWords(phrase: string, others: readonly string[]): ComparedWord[] {
  const words = splitWords(phrase);
  const [shared] = others
    .map((other) => findCommonSubsequence(words, splitWords(other)))
    .sort((a, b) => b.size - a.size);
  return words.map((text, at) => ({ text, differs: text !== " " && !shared?.has(at) }));
}

/** Returns the indices in `words` of a longest common subsequence. */
function findCommonSubsequence(words: readonly string[], others: readonly string[]): ReadonlySet<number> {
  const width = others.length + 1;
  // A table with the length of the longest common subsequence for each pair of suffixes.
  const lengths = new Uint16Array((words.length + 1) * width);
  const getLength = (index: number, otherIndex: number) => lengths[index * width + otherIndex] ?? 0;
  for (let index = words.length - 1; index >= 0; index--)
    for (let otherIndex = others.length - 1; otherIndex >= 0; otherIndex--)
      lengths[index * width + otherIndex] =
        words[index] === others[otherIndex]
          ? 1 + getLength(index + 1, otherIndex + 1)
          : Math.max(getLength(index + 1, otherIndex), getLength(index, otherIndex + 1));
  // Walk through the table from the start. Where the words differ, skip the one that keeps the subsequence longest.
  const shared = new Set<number>();
  for (let index = 0, otherIndex = 0; index < words.length && otherIndex < others.length;) {
    if (words[index] === others[otherIndex]) {
      shared.add(index++);
      otherIndex++;
    } else if (getLength(index + 1, otherIndex) >= getLength(index, otherIndex + 1)) index++;
    else otherIndex++;
  }
  return shared;
}
