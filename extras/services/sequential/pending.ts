/** Sequential code in a form that the checker can explore: the events that it waits for, and how it resumes. */
import type { Address, Answer, HandlerContext, Message } from "synod";
import type { ReducerReturn } from "../../internal.ts";

/** Where a step of sequential code comes from. Only reports use this, and it is no part of any state or event. */
interface StepProvenance {
  /** The name of the request or other run of a flow that the step belongs to. It is unique among the running ones. */
  readonly request?: string;
  /** Returns a stack trace of the code that is waiting, with the most relevant frame first. This is slow. */
  stack?(): string | undefined;
}

/** An event that sequential code is waiting for: either the answer to a call or an internal step. */
export type Pending = StepProvenance &
  (
    | {
        /** Identifies the event among those that the node is waiting for. */
        readonly key: string;
        /** The caller's end of the connection, as in `IncomingCall`. */
        readonly connection: string;
        readonly to: Address;
        readonly message: Message;
        /** Set if the caller has crashed or abandoned the call. The request may or may not still arrive. */
        readonly isLate?: boolean;
        /** Which other events can run the same code before the answer arrives. It requires `Sequential.delay`. */
        readonly overtakenBy?: "timeout" | "any" | undefined;
        /** Set if the answer is in flight. An internal step receives it, so only faults apply to the call. */
        readonly isHandled?: boolean;
      }
    | {
        readonly key: string;
        readonly kind: "act" | "timeout";
        /** The name of the step in traces. */
        readonly name: string;
        /** The name of the flow that takes the step. The step is counted under this name. */
        readonly flow: string;
        /** Set for a timer that may be a sleep, so that a warning names it if the timeout budget stops it. */
        readonly mayBeSleep?: boolean;
      }
  );

/**
 * What can happen to a call other than being answered.
 *
 * - `queued`: the callee has changed its state and answered `waits`. It has the request, which can no longer be lost.
 * - `dropped`: a late request never arrives.
 * - `disconnected`: the connection breaks, as the loss budget allows. The request may still arrive.
 * - `crashed`: the callee crashes before or after it handles the request, and does not answer.
 */
export type Incident = "queued" | "dropped" | "disconnected" | "crashed";

/**
 * A node's sequential code, in a form that the checker can explore. The node's state determines which events the code
 * is waiting for, and any of them may happen next. A call is one atomic step in which the callee handles the message
 * and the caller receives the answer. This loses no behaviours as long as no other event changes the part of the state
 * that `resume` uses, because a delayed answer would find that part unchanged. Any other call needs `overtakenBy`.
 */
export interface Sequential {
  pending(self: object): readonly Pending[];
  /** Resumes the code with the answer to a call, or with undefined for an internal step. */
  resume(self: object, key: string, answer: Answer | undefined, context: HandlerContext<Message>): ReducerReturn;
  /**
   * Notifies the code of an incident with a call. The code declines a fault by changing nothing, in which case there is
   * no such step. Without this method, calls have no faults.
   */
  notify?(self: object, key: string, incident: Incident, context: HandlerContext<Message>): ReducerReturn;
  /** Stores the answer to a call, or the crash of its callee, so that a later internal step receives it. */
  delay?(self: object, key: string, outcome: Answer | "crashed", context: HandlerContext<Message>): ReducerReturn;
  /**
   * The model bounds that the code may reach, with their limits. The system does not have to declare them. Reaching one
   * causes no warning. A bound of the same name in the system takes precedence in reports.
   */
  readonly bounds?: Readonly<Record<string, number>>;
}

/** A call on which sequential code is blocked. */
export type PendingCall = Extract<Pending, { readonly message: unknown }>;
