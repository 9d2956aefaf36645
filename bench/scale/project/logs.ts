/** Maps the lines of a log of `ring` or `relay`, each of which is a part of an event, to steps. */
import { type Checkable, defineLog, type Event } from "synod";
import { relay } from "./relay.ts";
import { ring } from "./ring.ts";

export default defineLog({
  model: (lines: readonly Event[]): Checkable => {
    const requests = lines.filter(({ kind }) => kind === "act").length;
    return requests === 0 ? ring({ hops: lines.length }) : relay({ requests });
  },
  tells: (event: Event) => ({ event }),
});
