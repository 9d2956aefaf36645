/** A worker that appends a line to the file while it holds the lock. */
import { at, Failure, type Scope } from "synod/services";
import type { file, lease } from "./components.ts";

const lock = at<typeof lease>("lock 0");
const storage = at<ReturnType<typeof file>>("file 0");

export async function add({ here }: Scope<{ added: number }>) {
  const token = await lock.acquire();
  try {
    const lines = await storage.read({ token });
    await storage.write({ lines: lines + 1, token });
    await here((self) => {
      self.added += 1;
    });
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
  }
  await lock.release({ token });
}
