/** A customer asks for a refund from two browser tabs at once. The code under test is in refunds/service.ts. */
import { actorSystem, always, bag, defineModel, endsOnlyWhen, flag, violation } from "synod";
import { defineProcess, defineStore, load } from "synod/services";
import type * as Flows from "./refunds/flows.ts";

const flows = load<typeof Flows>(new URL("./refunds/flows.ts", import.meta.url));

const PRICE = 10;

const store = defineStore<Flows.Tables>({
  columns: { orders: ["id", "price", "status"], balances: ["id", "amount"] },
  rows: { orders: [{ id: 0, price: PRICE, status: "paid" }], balances: [{ id: 0, amount: 0 }] },
});

const tab = defineProcess({ name: "tab", once: { click: flows.click } });

const systemOf = (isFixed: boolean) =>
  actorSystem({
    nodes: {
      tab: [tab, tab],
      api: [defineProcess({ name: "api", flows: { refund: isFixed ? flows.refundOnce : flows.refund } })],
      db: [store],
    },
    network: bag(),
  });

type Shop = ReturnType<ReturnType<typeof systemOf>["state"]>;
const balanceIn = ({ nodes }: Shop) => nodes.db[0]?.tables.balances[0]?.amount ?? 0;

const refundedOnce = always<Shop>("refunded-once", (shop) =>
  balanceIn(shop) > PRICE ? violation(`${balanceIn(shop)} is refunded for an order of ${PRICE}`) : undefined,
);

export const refunds = defineModel({
  name: "refunds",
  about: "two requests to refund the same order",
  parameters: { isFixed: flag({ default: true, about: "whether one statement checks and changes the status" }) },
  configurations: [
    { name: "", about: "with a conditional update" },
    {
      name: "check-then-act",
      about: "the status is read first, and changed later",
      set: { isFixed: false },
      expect: { violates: "refunded-once" },
    },
  ],
  build: ({ isFixed }) => ({
    system: systemOf(isFixed),
    properties: [refundedOnce, endsOnlyWhen<Shop>("refunded-at-last", (shop) => balanceIn(shop) >= PRICE)],
  }),
});
