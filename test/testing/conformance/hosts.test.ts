// How `conforms` treats the habits of existing code: what it saves, when it sends, and what it prints.
import { conforms, type Implementation, type Platform } from "synod";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { forgetWarnings } from "../../../src/modelling/define/fields.ts";
import { conformsWithin } from "../../../src/testing/conformance/conforms.ts";
import { formatInputLine, parseOutputLine } from "../../../src/testing/conformance/lines.ts";
import { appendStderr, findLastMessage } from "../../../src/testing/conformance/stderr.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { ballot, Candidate, errorOf, FEW, implementedBy, type Message } from "./ballot.ts";

const folder = temporaryFolder("hosts");
beforeEach(() => {
  vi.spyOn(process, "cwd").mockReturnValue(folder);
  vi.spyOn(process, "emitWarning").mockReturnValue();
  forgetWarnings();
});
afterEach(() => void vi.restoreAllMocks());

describe("the disk", () => {
  const storing = <Saved>(write: (term: number) => Saved, read: (saved: Saved) => number): Implementation => ({
    role: "candidate",
    create: ({ save, saved, ...platform }) =>
      new Candidate({ ...platform, saved: saved && read(saved), save: (term) => save(write(term)) }),
  });

  test("returns bytes, dates and instances as such", async () => {
    class Terms extends Map<string, number> {
      version = 1;
    }
    class Disk {
      cycle: { owner: Disk } = { owner: this };
      voters = new Set(["a"]);
      parts = [Buffer.from("a"), BigUint64Array.of(2n ** 63n), new ArrayBuffer(2), new Date(5), new Terms([["a", 1]])];
    }
    const disk = new Disk();
    const returned: Disk[] = [];
    const read = (saved: { term: number; disk: Disk }) => {
      returned.push(saved.disk);
      return saved.term;
    };
    await conforms(
      ballot(),
      storing((term) => ({ term, disk }), read),
      FEW,
    );
    expect(returned[0]).toStrictEqual(disk);
    expect(returned[0]?.parts.filter((part) => disk.parts.includes(part))).toEqual([]);
  });

  test("shares no object within a Map with the node", async () => {
    type Entry = { term: number };
    const returned: unknown[] = [];
    const read = (saved: Map<string, Entry>) => {
      returned.push(saved.get("state"));
      return saved.get("state")?.term ?? 0;
    };
    const written: unknown[] = [];
    const write = (term: number) => {
      written.push({ term });
      return new Map([["state", written.at(-1) as Entry]]);
    };
    await conforms(ballot(), storing(write, read), FEW);
    expect(returned).not.toEqual([]);
    expect(returned.filter((each) => written.includes(each))).toEqual([]);
  });

  test("refuses private fields only if the node fails without them", async () => {
    class Disk {
      readonly term: number;
      readonly #term: number;
      constructor(term: number) {
        this.term = term;
        this.#term = term;
      }
      read() {
        return this.#term;
      }
    }
    const write = (term: number) => new Disk(term);
    const { code, message } = await errorOf(storing(write, (disk) => disk.read()));
    expect([code, message]).toEqual(["SYN006", expect.stringContaining("an instance of Disk")]);
    const readsPublicField = storing(write, (disk) => disk.term);
    expect((await conforms(ballot(), readsPublicField, FEW)).runs).toBe(40);
  });

  test("is shown if a node departs after a restart", async () =>
    expect((await errorOf(storing(() => null, Number))).message).toContain("was restarted with `saved` null"));

  test.each(["9223372036854788153", '{"2": 1.0, "1": [-0, 1e999]}', '{"#bigint":"x"}', '"\\\\\\",}"', "null"])(
    "gives a program %s exactly as written",
    (json) => {
      const { save: saved } = parseOutputLine(`{"sent":[], "save" : ${json} ,"state":{"save":1}}\r`);
      const line = formatInputLine({ kind: "start", node: "a 0", index: 0, nodes: {}, reason: "restart", saved });
      expect(line).toContain(`"saved":${json}}`);
    },
  );
});

test("the right message to the wrong receiver is a departure", async () => {
  class AsksOneVoter extends Candidate {
    override ask() {
      return [0, 0].map(() => this.platform.send("voter 0", { type: "ask", term: this.term }));
    }
  }
  expect((await errorOf(implementedBy(AsksOneVoter))).message).toContain("voter 1");
});

describe("a pass", () => {
  const summaryOf = async (Class: typeof Candidate) => (await conforms(ballot(), implementedBy(Class), FEW)).summary;

  class SavesAgain extends Candidate {
    override ask() {
      super.ask();
      super.persist();
    }
  }

  test("mentions that state has survived restarts without a save", async () => {
    const terms = new Map<number, number>();
    const create = (platform: ConstructorParameters<typeof Candidate>[0]) => {
      const { index, reason } = platform;
      if (reason === "start") terms.delete(index);
      return new Candidate({ ...platform, saved: terms.get(index), save: (term) => terms.set(index, term) });
    };
    expect((await conforms(ballot(), { role: "candidate", create }, FEW)).summary).toContain("none ever saved");
  });

  test("is withheld for a send before the save, unless that changes nothing or is accepted", async () => {
    class SavesLate extends SavesAgain {
      override persist() {}
    }
    const label = "send-before-save: candidate: campaign: ask";
    expect(await summaryOf(SavesLate).catch((thrown) => thrown)).toMatchObject({
      code: "SYN025",
      message: expect.stringContaining(`[${label}]`),
    });
    const accepting = { ...ballot(), acceptWarnings: { [label]: "a request promises nothing" } };
    expect((await conforms(accepting, implementedBy(SavesLate), FEW)).runs).toBe(40);
    expect(await summaryOf(SavesAgain)).not.toContain("note:");
    expect(process.emitWarning).not.toHaveBeenCalled();
  });

  test("is withheld for a send after `stop`", async () => {
    let stopped: Platform<Message> | undefined;
    class Late extends Candidate {
      stop() {
        stopped?.send("voter 0", { type: "ask", term: 9 });
        stopped = this.platform;
      }
    }
    await expect(summaryOf(Late)).rejects.toThrow("candidate 0 sends after `stop`");
  });

  test("is followed by an exception for a send that comes even later", async () => {
    let stopped: Platform<Message> | undefined;
    class Later extends Candidate {
      stop() {
        stopped = this.platform;
      }
    }
    await summaryOf(Later);
    expect(() => stopped?.send("voter 0", { type: "ask", term: 9 })).toThrow("sends after `stop`");
  });

  test("only mentions a send during `stop`", async () => {
    class Parting extends Candidate {
      stop = () => this.ask();
    }
    expect(await summaryOf(Parting)).toContain("candidate 0 sends during `stop`");
    expect(process.emitWarning).not.toHaveBeenCalled();
  });
});

test("a step that hangs is reported before the test times out", async () => {
  class Hanging extends Candidate {
    override receive = () => new Promise(() => {});
  }
  const result = conformsWithin({ forRuns: 60, forWaiting: 0 }, ballot(), implementedBy(Hanging), FEW);
  await expect(result).rejects.toThrow(/hangs in step .* the timeout of the test/);
});

test.each([
  ["a byte order mark", '\ufeff{"sent":[]}'],
  ["a nil slice", '{"sent":null}'],
])("an answer may have %s", (_, line) => expect(() => parseOutputLine(line)).not.toThrow());

test.each([
  ["Node", `Error: no table\n${"    at f (a.js:1:1)\n".repeat(99)}  code: 1\n}\n\nNode.js v20.0.0\n`],
  ["Go", `panic: no table\n${"\ngoroutine 1 [running]:\nmain.f()\n\t/a.go:1 +0x1\n".repeat(99)}exit status 2\n`],
  ["Java", `Exception in thread "main" java.lang.Error: no table\n${"\tat A.f(A.java:1)\n".repeat(99)}`],
  ["Python", `Traceback (most recent call last):\n${'  File "a.py", line 1\n'.repeat(99)}KeyError: no table\n`],
  ["Rust", "thread 'main' panicked at a.rs:1:1:\nno table\nnote: run with `RUST_BACKTRACE=1` to display a backtrace\n"],
])("the reason for a crash in %s is found between the logs and the stack", (_, crash) => {
  const stderr = "a log line\n".repeat(99) + crash;
  const report = appendStderr("", stderr);
  expect(findLastMessage(stderr)?.message).toContain("no table");
  expect(report).toContain("no table");
  expect(report).not.toContain("\\t");
  expect(report.split("\n").length).toBeLessThan(50);
});
