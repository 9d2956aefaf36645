/** `shrink` without its default time limit, under which the result would depend on the speed of the machine. */
import { shrink as withTimeLimit } from "synod";

export const shrink: typeof withTimeLimit = (model, failure, options) =>
  withTimeLimit(model, failure, { time: 1e6, ...options });
