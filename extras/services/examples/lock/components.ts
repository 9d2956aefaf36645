/** The lock, and the file that it protects. */
import { defineLock, defineProcess, Failure } from "synod/services";

export const lease = defineLock();

/**
 * The file must check tokens on reads too. Otherwise an earlier holder could still write after a later one has read.
 */
export const file = (isFenced: boolean) => {
  const check = (self: { token: number }, token: number) => {
    if (isFenced && token < self.token) throw new Failure("stale token");
    self.token = token;
  };
  return defineProcess({
    name: "file",
    initial: () => ({ lines: 0, token: 0 }),
    on: {
      read(self, { token }: { token: number }) {
        check(self, token);
        return self.lines;
      },
      write(self, { lines, token }: { lines: number; token: number }) {
        check(self, token);
        self.lines = lines;
      },
    },
  });
};
