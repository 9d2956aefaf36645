/**
 * Tracks which user function each thread is running, along with the thread's limits and heartbeat. A thread stuck in an
 * infinite loop cannot send messages, so this data lives in shared memory, which the main thread polls (watchdog.ts).
 * If there is no shared memory, nothing is recorded.
 */
import { setInterval } from "node:timers";
import { workerData } from "node:worker_threads";

/** One thread's slot in the shared memory. */
export interface ThreadSlot {
  readonly memory: SharedArrayBuffer;
  readonly number: number;
}

export interface Running {
  /** The model that the thread is working on, and its deadline in milliseconds since the Unix epoch. */
  readonly subject: string;
  readonly until: number;
  /** The function that is currently running, or an empty string. */
  readonly what: string;
  /** A counter that changes with every call. */
  readonly call: number;
  /** A counter that increases while the thread is responsive. It is 0 if the thread has no heartbeat. */
  readonly beats: number;
}

/** The maximum number of threads. */
const SLOTS = 128;
/** The maximum length of a stored string. */
const TEXT = 200;
/** The fields of a slot's header. `SUBJECT` and `WHAT` hold the lengths of the two strings that follow it. */
const TAKEN = 0;
const UNTIL = 1;
const CALL = 2;
const SUBJECT = 3;
const WHAT = 4;
const BEATS = 5;
/** Used only in the first slot: a flag that stops all threads, and the process's memory limit in bytes (0 for none). */
const ENDING = 6;
const MAX_MEMORY = 7;
const HEAD = 8;
const BYTES = 8 * HEAD + 2 * 2 * TEXT;

class Slot {
  private readonly head: Float64Array;
  private readonly texts: Uint16Array;
  /** The strings currently in shared memory. Most calls do not need to rewrite them. */
  private readonly written = ["", ""];
  what = "";

  constructor({ memory, number }: ThreadSlot) {
    this.head = new Float64Array(memory, BYTES * number, HEAD);
    this.texts = new Uint16Array(memory, BYTES * number + 8 * HEAD, 2 * TEXT);
  }

  begin(subject: string, until: number): void {
    this.head[UNTIL] = until;
    this.write(SUBJECT, subject);
  }

  /** Records the function that is now running. An empty string means none. */
  setRunning(what: string): void {
    this.what = what;
    this.head[CALL] = (this.head[CALL] as number) + 1;
    this.write(WHAT, what);
  }

  beat(): void {
    this.head[BEATS] = (this.head[BEATS] as number) + 1;
  }

  read(): Running | undefined {
    const { head } = this;
    if (head[TAKEN] === 0) return undefined;
    const subject = this.text(SUBJECT);
    const what = this.text(WHAT);
    return { subject, what, until: head[UNTIL] as number, call: head[CALL] as number, beats: head[BEATS] as number };
  }

  take(): boolean {
    if (this.head[TAKEN] === 1) return false;
    this.head.fill(0, 0, ENDING);
    this.head[UNTIL] = Number.POSITIVE_INFINITY;
    this.head[TAKEN] = 1;
    return true;
  }

  leave(): void {
    this.head[TAKEN] = 0;
  }

  private write(field: number, text: string): void {
    const nth = field - SUBJECT;
    const length = Math.min(text.length, TEXT);
    if (length > 0 && this.written[nth] !== text) {
      this.written[nth] = text;
      for (let at = 0; at < length; at++) this.texts[nth * TEXT + at] = text.charCodeAt(at);
    }
    this.head[field] = length;
  }

  private text(field: number): string {
    const from = (field - SUBJECT) * TEXT;
    return String.fromCharCode(...this.texts.subarray(from, from + (this.head[field] as number)));
  }
}

const given = (workerData as { readonly running?: ThreadSlot } | null)?.running;
const mine = given && new Slot(given);
const first = given && new Float64Array(given.memory, 0, HEAD);

/** Records the model that this thread is working on, and its time limit in seconds. */
export function lookingAt(subject: string, seconds = Number.POSITIVE_INFINITY): void {
  mine?.begin(subject, Date.now() + 1000 * seconds);
}

/** Records the memory limit of the process, in bytes. */
export function limitMemory(bytes: number): void {
  if (first !== undefined) first[MAX_MEMORY] = bytes;
}

export function memoryLimitIn(memory: SharedArrayBuffer): number {
  return new Float64Array(memory, 0, HEAD)[MAX_MEMORY] || Number.POSITIVE_INFINITY;
}

/** Records that this thread is not stuck. */
export function heartbeat(): void {
  mine?.beat();
}

/** The interval between heartbeats, in milliseconds. */
const PULSE = 100;

/** Starts a heartbeat that continues as long as this thread's event loop is not blocked. */
export function startHeartbeat(): void {
  heartbeat();
  setInterval(heartbeat, PULSE).unref();
}

/** Calls a user function, recording it as running for the duration of the call. */
export function during<T>(what: string, run: () => T): T {
  if (mine === undefined) return run();
  const outer = mine.what;
  mine.setRunning(what);
  try {
    return run();
  } finally {
    mine.setRunning(outer);
  }
}

/** The prefix of the name recorded while a module is loading. */
export const LOADING = "loading ";

/** Loads a user module, which might hang. Only the thread in slot 0 records this, since the others exit with it. */
export async function whileLoading<T>(path: string, load: () => Promise<T>): Promise<T> {
  if (mine === undefined || given?.number !== 0) return await load();
  mine.setRunning(`${LOADING}${path}`);
  try {
    return await load();
  } finally {
    mine.setRunning("");
  }
}

/** Signals all threads to stop, including those that are too busy to receive messages. */
export function askToEnd(memory: SharedArrayBuffer): void {
  new Float64Array(memory, 0, HEAD)[ENDING] = 1;
}

export function isAskedToEnd(): boolean {
  return first?.[ENDING] === 1;
}

/** The counters that follow the slots: the writes in progress, and a flag that forbids further ones. */
const WRITING = 0;
const FORBIDDEN = 1;
const COUNTERS = 2;
const countersIn = (memory: SharedArrayBuffer) => new Int32Array(memory, BYTES * SLOTS, COUNTERS);

/** Writes a file, unless the results of this thread have been discarded. */
export function ifWritesAllowed(write: () => void): void {
  const counters = given ? countersIn(given.memory) : new Int32Array(COUNTERS);
  Atomics.add(counters, WRITING, 1);
  try {
    if (Atomics.load(counters, FORBIDDEN) === 0) write();
  } finally {
    Atomics.sub(counters, WRITING, 1);
  }
}

/** Once `isWriting` has returned false after this, terminating the threads leaves no partial file. */
export function forbidWrites(memory: SharedArrayBuffer): void {
  Atomics.store(countersIn(memory), FORBIDDEN, 1);
}

export function isWriting(memory: SharedArrayBuffer): boolean {
  return Atomics.load(countersIn(memory), WRITING) > 0;
}

export function newMemory(): SharedArrayBuffer {
  return new SharedArrayBuffer(BYTES * SLOTS + Int32Array.BYTES_PER_ELEMENT * COUNTERS);
}

/** Reserves a slot for another thread. */
export function takeSlot(memory = given?.memory): ThreadSlot | undefined {
  if (memory === undefined) return undefined;
  for (let number = 0; number < SLOTS; number++) if (new Slot({ memory, number }).take()) return { memory, number };
  return undefined;
}

/** Frees the slot of a thread that has exited. */
export function leaveSlot(slot: ThreadSlot | undefined): void {
  if (slot !== undefined) new Slot(slot).leave();
}

/** Returns the status of every thread, indexed by slot. */
export function whatRuns(memory: SharedArrayBuffer): (Running | undefined)[] {
  return Array.from({ length: SLOTS }, (_, number) => new Slot({ memory, number }).read());
}
