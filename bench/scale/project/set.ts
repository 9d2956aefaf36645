/** A grow-only set, whose replicas start with `ITEMS` items. */
import { crdtModel } from "synod/properties";

const old = Array.from({ length: Number(process.env.ITEMS) }, (_, at) => `old ${at}`);

export default crdtModel({
  name: "set",
  open: ({ send }: { send(item: string): void }) => ({ items: new Set(old), send }),
  edits: {
    add({ items, send }, { fresh }) {
      items.add(fresh);
      send(fresh);
    },
  },
  receive: ({ items }, item: string) => void items.add(item),
  read: ({ items }) => [...items].sort(),
});
