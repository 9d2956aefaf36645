/** What the shop's code and its model share: the tables, the price, and the choices that the configurations vary. */

export type Status = "new" | "processing" | "paid";

export interface Tables {
  readonly orders: { readonly id: number; readonly status: Status; readonly intent: number | null };
  readonly balances: { readonly id: number; readonly amount: number };
}

export interface Options {
  readonly orders: number;
  readonly charging: "without a key" | "a key for each order" | "an intent";
  readonly isolation: "read committed" | "repeatable read";
  readonly creditsOnce: boolean;
  readonly goesForward: boolean;
}

export const PRICE = 10;
