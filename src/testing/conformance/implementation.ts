/**
 * Declares the arguments and the result of `conforms`, which tests an implementation against its model. These types are
 * public, so they must not depend on Node's types.
 */

import type { Address, Message } from "../../modelling/define/event.ts";
import type { Counterexample } from "../../verdict/result.ts";

/** What an implementation gets in place of its network and its disk. All values are copied on their way in and out. */
// biome-ignore lint/suspicious/noExplicitAny: the implementation knows what it has saved
export interface Platform<M extends Message = Message, Saved = any> {
  /** The node's address, such as `replica 1`, and its index within the role. */
  readonly self: Address;
  readonly index: number;
  /** Whether the node starts with the run, restarts after a crash, or replaces one that was destroyed. */
  readonly reason: "start" | "restart" | "replace";
  /** The last value that the node has saved before its crash, if any. */
  readonly saved: Saved | undefined;
  /** Returns the addresses of the nodes of a role, except this node's own. */
  peers(role: string): readonly Address[];
  /** Call it only during a step of this node. An asynchronous step lasts until its Promise settles. */
  send(to: string, message: M): void;
  /** Replaces the value that survives a crash. The copy keeps bytes, dates and classes, but no private fields. */
  save(value: Saved): void;
  /** Returns the option that the model has taken in the corresponding call of its `choose`. */
  choose<Option = unknown>(): Option;
}

/** One running node. Any method may return a Promise. */
export interface ImplementedNode<M extends Message = Message> {
  receive?(from: Address, message: M): unknown;
  /** These are called with the name of a timer or an action of the model, and only while the model enables it. */
  timeout?(timer: string): unknown;
  act?(action: string): unknown;
  /** Returns the state that is compared with the model's after each step. */
  state?(): unknown;
  /** Releases resources at a crash and at the end of a run. What it sends or saves is discarded. */
  stop?(): unknown;
}

// biome-ignore lint/suspicious/noExplicitAny: a role's name does not determine the type of its state
interface RoleImplementation<Local = any> {
  /** The role whose nodes are implemented. The model plays the others. */
  readonly role: string;
  /** Maps the model's state of a node to what the implementation reports. By default it reports that state itself. */
  view?(local: Local): unknown;
}

/** An implementation that runs in the test's own process. */
// biome-ignore lint/suspicious/noExplicitAny: see `RoleImplementation`
export interface InProcessImplementation<Local = any, M extends Message = any> extends RoleImplementation<Local> {
  /** Creates a node at the start of a run, and again after each crash. */
  create(platform: Platform<M>): ImplementedNode<M> | PromiseLike<ImplementedNode<M>>;
}

/** A program that reads and writes one line of JSON per step (docs/reference/conformance-protocol.md). */
// biome-ignore lint/suspicious/noExplicitAny: see `RoleImplementation`
export interface ProcessImplementation<Local = any> extends RoleImplementation<Local> {
  /** The executable and its arguments. No shell is involved. */
  readonly command: readonly string[];
  readonly cwd?: string;
  /** Variables that are added to the environment. */
  readonly env?: Readonly<Record<string, string>>;
}

// biome-ignore lint/suspicious/noExplicitAny: see `RoleImplementation`
export type Implementation<Local = any, M extends Message = any> =
  InProcessImplementation<Local, M> | ProcessImplementation<Local>;

export interface ConformanceOptions {
  /** The number of random runs. The default is 1,000, or with `time`, as many as fit. */
  readonly runs?: number;
  /** The default is 1, so that a test always makes the same runs. */
  readonly seed?: number;
  /** The maximum number of steps in a run. The default is 300. */
  readonly depth?: number;
  /** The time limit for the runs in seconds. If `runs` is given too, and they do not fit, the test fails. */
  readonly time?: number;
  /** The seconds that an asynchronous step may take. The default is 5. A program gets at least 30 to start. */
  readonly stepTimeout?: number;
  /** The path of a saved trace, which is then the only run. */
  readonly trace?: string;
  readonly signal?: AbortSignal;
}

/** What a passing test has exercised. The counts are of the steps of the role's nodes. */
export interface Conformance {
  readonly runs: number;
  /** The steps of all nodes, including those that the model plays. */
  readonly steps: number;
  /** By message type, how often the model acted on a message, and how often it ignored one. */
  readonly handlers: Readonly<Record<string, { readonly handled: number; readonly ignored: number }>>;
  readonly timers: Readonly<Record<string, number>>;
  readonly actions: Readonly<Record<string, number>>;
  /** By the kind of fault, such as `restart` or `duplication`. */
  readonly faults: Readonly<Record<string, number>>;
  /** Whether states were compared as well as messages. */
  readonly comparedStates: boolean;
  /** All of this as text, with a note on anything that was seen but not compared, such as a failing exit code. */
  readonly summary: string;
}

/** The field `departure` of the error SYN040. The paths are absent if the files could not be written. */
export interface Departure {
  readonly node: Address;
  /** The run, which ends with the step in which the node departs. It has no steps if that happens at the start. */
  readonly counterexample: Counterexample;
  readonly trace?: string;
  readonly page?: string;
  /** The file with what a program has written to stderr during this run. */
  readonly stderr?: string;
}
