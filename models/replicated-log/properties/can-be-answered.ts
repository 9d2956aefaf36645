/**
 * Progress properties. In the absence of asynchronous events, every request is eventually answered. In their presence,
 * every request can still be answered whatever has happened, which is the most that a protocol without clocks can
 * guarantee. Both properties catch a protocol that loses a request or waits for a message that never arrives.
 */
import { eventually, possible, violation } from "synod";

interface WaitingClient {
  readonly name: string;
  /** The numbers of the client's outstanding requests. */
  readonly outstanding: readonly number[];
}

/** The view read by `everyRequestCanBeAnswered` and `everyRequestIsAnswered`. */
export interface AnsweredView {
  /** Whether every client has received all its replies. */
  readonly allAnswered: boolean;
  /** Whether a model bound has been reached, in which case a request may remain unanswered. */
  readonly exhausted: boolean;
  readonly clients: readonly WaitingClient[];
}

/** Reachability property: from every state that has not reached a bound, some run answers every request. */
export const everyRequestCanBeAnswered = possible<AnsweredView>(
  "every-request-can-be-answered",
  ({ allAnswered }) => allAnswered,
  {
    unless: ({ exhausted }) => exhausted,
    missing: whoWaits,
    about: "From every state that has not reached a bound, some run answers every request.",
    source: "lecture: consensus properties, noops, duplicate requests, retransmission",
  },
);

/** Liveness property: every run eventually reaches a state in which all requests are answered. */
export const everyRequestIsAnswered = eventually<AnsweredView>(
  "every-request-is-answered",
  ({ allAnswered }) => allAnswered,
  {
    missing: whoWaits,
    about: "Every run eventually reaches a state in which all requests are answered.",
    source: "lecture: consensus properties, duplicate requests",
  },
);

function whoWaits({ clients }: AnsweredView) {
  const waiting = clients.filter(({ outstanding }) => outstanding.length > 0);
  if (waiting.length === 0) return undefined;
  return violation(waiting.map(sentence).join(", "), {
    waiting: waiting.map(({ name, outstanding }) => ({ client: name, requests: outstanding })),
  });
}

function sentence({ name, outstanding }: WaitingClient): string {
  return `${name} waits for the repl${outstanding.length === 1 ? "y to request" : "ies to requests"} ${outstanding.join(" and ")}`;
}
