/** The witness that a request is answered, without which the properties of replies hold vacuously. */
import { sometimes } from "synod";

/** The view read by `aRequestIsAnswered`. */
export interface ReturnedRequestsView {
  readonly clients: readonly { readonly returned: readonly { readonly seq: number }[] }[];
}

/** Witness: some client gets a reply. */
export const aRequestIsAnswered = sometimes<ReturnedRequestsView>(
  "a-request-is-answered",
  ({ clients }) => clients.some(({ returned }) => returned.length > 0),
  { about: "Some client gets a reply.", source: "lecture: retransmission" },
);
