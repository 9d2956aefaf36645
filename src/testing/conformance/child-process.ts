/**
 * Hosts an implementation in a child process, which answers each line of JSON with one line of its own
 * (docs/reference/conformance-protocol.md). One process serves all nodes and all runs, until it misbehaves.
 */
import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { setImmediate } from "node:timers";
import { count } from "../../base/numbers.ts";
import { printable } from "../../base/printable.ts";
import { reasonOf, SynodError } from "../../errors.ts";
import { fromJson, toJson } from "../../trace/encoding.ts";
import { isObject } from "../../values/value.ts";
import { type Host, type Input, Misbehaviour, type Output, TimedOut, within } from "./host.ts";
import type { Program } from "./implementation.ts";

/** The seconds for the first answer, before which the program may have to be compiled. */
const FOR_START = 30;
/** The seconds for which a process that has been told to end may still write its last output. */
const FOR_END = 1;
/** The longest line on stdout, and how much of the end of stderr is kept, in characters. */
const LONGEST_LINE = 16e6;
const KEPT_STDERR = 1e6;

export class ChildProcessHost implements Host {
  stderr = "";
  private readonly program: Program;
  private readonly stepTimeout: number;
  private child: Child | undefined;
  private hasAnswered = false;

  constructor(program: Program, stepTimeout: number) {
    this.program = program;
    this.stepTimeout = stepTimeout;
  }

  async take(input: Input): Promise<Output> {
    const seconds = this.child === undefined ? Math.max(FOR_START, this.stepTimeout) : this.stepTimeout;
    this.child ??= new Child(this.program);
    const { child } = this;
    const timedOut = () => new TimedOut(`the process did not answer within ${seconds} s${child.lastOutput()}`);
    const line = await within(seconds, child.ask(toJson(input)), timedOut).catch((thrown: unknown) => {
      // A program that has never answered is set up wrongly, and says nothing about the model.
      throw this.hasAnswered || !(thrown instanceof Misbehaviour) ? thrown : cannotStart(this.program, thrown);
    });
    this.hasAnswered = true;
    return outputIn(line);
  }

  async endRun(): Promise<void> {
    await new Promise(setImmediate);
    this.child?.requireNoSurplus();
  }

  async close(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child !== undefined) this.stderr = await child.end();
  }
}

class Child {
  private readonly process: ChildProcessWithoutNullStreams;
  private readonly reaper: ChildProcess | undefined;
  /** Resolves once the process has ended and its output has been read. */
  private readonly closed: Promise<void>;
  /** What has arrived on stdout and has not been taken as an answer, and the last line that has. */
  private unread = "";
  private lastLine = "";
  private stderr = "";
  /** Why there will be no more answers. */
  private failure: (() => Error) | undefined;
  private isKilled = false;
  private onNews = () => {};

  constructor(program: Program) {
    const { cwd, env } = program;
    const [executable = "", ...args] = program.command;
    // A process group of its own lets `kill` reach the processes that it starts, as `go run` does.
    const child = spawn(executable, args, { cwd, env: { ...process.env, ...env }, detached: HAS_GROUPS });
    this.process = child;
    this.reaper = HAS_GROUPS && child.pid !== undefined ? reaperOf(child.pid) : undefined;
    child.stdout.setEncoding("utf8").on("data", (text: string) => this.read(text));
    child.stderr.setEncoding("utf8").on("data", (text: string) => {
      this.stderr = (this.stderr + text).slice(-KEPT_STDERR);
    });
    // A broken pipe shows as the end of the process.
    child.stdin.on("error", () => {});
    child.on("error", (thrown) => this.fail(() => cannotStart(program, thrown)));
    // What it has started could keep the pipes open.
    child.on("exit", this.kill);
    this.closed = new Promise((resolve) => {
      child.on("close", (code, signal) => {
        const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
        this.fail(() => new Misbehaviour(`the process ${how}${this.lastOutput()}`));
        resolve();
      });
    });
  }

  async ask(line: string): Promise<string> {
    this.requireNoSurplus();
    this.process.stdin.write(`${line}\n`);
    for (;;) {
      const end = this.unread.indexOf("\n");
      if (end >= 0) {
        this.lastLine = this.unread.slice(0, end);
        this.unread = this.unread.slice(end + 1);
        return this.lastLine;
      }
      if (this.failure !== undefined) throw this.failure();
      await new Promise<void>((resolve) => {
        this.onNews = resolve;
      });
    }
  }

  requireNoSurplus(): void {
    if (this.unread !== "") throw new Misbehaviour(`the process printed more than its answer: ${quote(this.unread)}`);
  }

  /** Returns the clause that quotes the last line on stderr, or else on stdout. */
  lastOutput(): string {
    const last = [this.stderr, this.unread, this.lastLine].find((text) => text.trim() !== "");
    return last === undefined ? ", and printed nothing" : `; its last output was ${quote(lastLineOf(last))}`;
  }

  /** Closes stdin, kills the process unless that ends it, and returns its stderr. */
  async end(): Promise<string> {
    const wait = () => within(FOR_END, this.closed, () => new TimedOut()).catch(() => {});
    this.process.stdin.end();
    await wait();
    this.kill();
    await wait();
    for (const stream of [this.process.stdout, this.process.stderr]) stream.destroy();
    return this.stderr;
  }

  private read(text: string): void {
    if (this.failure !== undefined) return;
    this.unread += text;
    if (this.unread.length <= LONGEST_LINE) return this.onNews();
    this.unread = "";
    this.fail(() => new Misbehaviour(`the process printed a line of more than ${count(LONGEST_LINE)} characters`));
  }

  private fail(failure: () => Error): void {
    this.failure ??= failure;
    this.onNews();
  }

  /** It acts only once, because the number of a group that has ended may be given to another one. */
  private readonly kill = (): void => {
    const { pid } = this.process;
    if (pid === undefined || this.isKilled) return;
    this.isKilled = true;
    this.reaper?.kill("SIGKILL");
    try {
      process.kill(HAS_GROUPS ? -pid : pid, "SIGKILL");
    } catch {
      // It has ended already.
    }
  };
}

const HAS_GROUPS = process.platform !== "win32";

/** Starts a shell that kills a process group when its stdin closes, which it does however this process ends. */
function reaperOf(group: number): ChildProcess {
  const script = `read line; kill -s KILL -- -${group}`;
  return spawn("/bin/sh", ["-c", script], { stdio: ["pipe", "ignore", "ignore"], detached: true }).on(
    "error",
    () => {},
  );
}

const quote = (text: string) => `"${printable(text.trim(), 200)}"`;
const lastLineOf = (text: string) => text.trim().split("\n").at(-1) ?? "";

const cannotStart = ({ command }: Program, thrown: unknown) =>
  new SynodError("badDefinition", `cannot start ${command.join(" ")}: ${reasonOf(thrown)}`, {
    hint: 'Give the executable and each argument separately, as in ["python3", "replica.py"], check `cwd`, and flush each answer.',
  });

const FIELDS = ["sent", "state", "save"];

/** Parses an answer. A misspelt field is refused, since what it holds would go unchecked. */
function outputIn(line: string): Output {
  const refuse = (problem: string) => new Misbehaviour(`the process printed ${quote(line)}, which ${problem}`);
  let answer: unknown;
  try {
    answer = fromJson(line);
  } catch {
    throw refuse("is not JSON; an answer is one line, and logs go to stderr");
  }
  if (!isObject(answer) || !Array.isArray(answer.sent)) throw refuse("is not an object with the array `sent`");
  const unknown = Object.keys(answer).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) throw refuse(`has the field ${unknown}, and not only ${FIELDS.join(", ")}`);
  if (!answer.sent.every((each) => isObject(each) && typeof each.to === "string" && isObject(each.message)))
    throw refuse("has something in `sent` without `to` and `message`");
  return answer as unknown as Output;
}
