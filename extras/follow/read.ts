/** Reads a log from a file or stream, decompresses it if necessary, and splits it into lines. */
import { createReadStream } from "node:fs";
import { clearInterval, setInterval } from "node:timers";
import { createReadError, detectEncoding, SynodError } from "../internal.ts";

/** The subset of a readable stream used here. The published types must compile without Node's type definitions. */
interface ByteStream extends AsyncIterable<Uint8Array> {
  destroy(error?: Error): void;
}

export interface Input {
  /** The name shown in reports. */
  readonly name: string;
  open(): ByteStream;
}

export const fileInput = (name: string, path: string): Input => ({ name, open: () => createReadStream(path) });

/** How often the limits are checked, in milliseconds, even while a pipe is idle. */
const INTERVAL = 50;
/** The maximum line length in characters. */
const LONGEST_LINE = 2 ** 26;

/**
 * Returns the text in chunks, because it may exceed the maximum string length. `requireLimits` is called periodically
 * and can abort the read by throwing. Throws SYN024 if the input cannot be read or decoded.
 */
export async function readText({ name, open }: Input, requireLimits: () => void): Promise<string[]> {
  const pieces: string[] = [];
  let timer: NodeJS.Timeout | undefined;
  let stream: ByteStream | undefined;
  try {
    stream = open();
    timer = setInterval(() => {
      try {
        requireLimits();
      } catch (limit) {
        stream?.destroy(limit as Error);
      }
    }, INTERVAL);
    let decoder: InstanceType<typeof TextDecoder> | undefined;
    let lineLength = 0;
    for await (const bytes of withSignature(decompressed(withSignature(stream)))) {
      requireLimits();
      // Two leading NULs are padding, not a UTF-16 character.
      decoder ??= new TextDecoder(bytes[0] === 0 && bytes[1] === 0 ? "utf-8" : detectEncoding(bytes), { fatal: true });
      const piece = decoder.decode(bytes, { stream: true });
      lineLength = /[\r\n]/.test(piece) ? 0 : lineLength + piece.length;
      if (lineLength > LONGEST_LINE) {
        const line = textLines(pieces).reduce((_, last) => last.line, 1);
        throw new SynodError("cannotRead", `line ${line} of ${name} is longer than the limit of 64 MB`);
      }
      pieces.push(piece);
    }
    // Do not flush the decoder, because a partially written last line may end in the middle of a character.
    return pieces;
  } catch (failure) {
    throw failure instanceof SynodError ? failure : createReadError(name, failure);
  } finally {
    clearInterval(timer);
    stream?.destroy();
  }
}

/** Regroups chunks so that the first has at least two bytes, enough to detect gzip and the encoding. */
async function* withSignature(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let start: Uint8Array | undefined = Buffer.alloc(0);
  for await (const chunk of chunks) {
    const bytes: Uint8Array = start === undefined ? chunk : Buffer.concat([start, chunk]);
    start = start !== undefined && bytes.length < 2 ? bytes : undefined;
    if (start === undefined) yield bytes;
  }
  if (start !== undefined && start.length > 0) yield start;
}

async function* decompressed(chunks: AsyncGenerator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const { value: first, done } = await chunks.next();
  if (done) return;
  async function* all() {
    yield first;
    yield* chunks;
  }
  if (first[0] !== 0x1f || first[1] !== 0x8b) return yield* all();
  // Loaded lazily, because most applications that import Synod need neither module.
  const gunzip = process.getBuiltinModule("node:zlib").createGunzip();
  // Errors propagate to whoever reads the last stream.
  yield* process.getBuiltinModule("node:stream").pipeline(all(), gunzip, () => undefined);
}

interface TextLine {
  readonly text: string;
  /** The line number, starting at 1. */
  readonly line: number;
  /** Whether the line ends with a line break. */
  readonly isTerminated: boolean;
}

/** Concatenating files leaves byte order marks in the middle, and truncating an open file leaves NULs. */
const unpadded = (text: string): string => text.replace(/^[\0\uFEFF]+/, "");

export function* textLines(pieces: readonly string[]): Generator<TextLine> {
  let line = 1;
  let rest = "";
  let endedInReturn = false;
  for (const piece of pieces) {
    if (piece === "") continue;
    const texts = piece.slice(endedInReturn && piece.startsWith("\n") ? 1 : 0).split(/\r\n?|\n/);
    endedInReturn = piece.endsWith("\r");
    texts[0] = rest + texts[0];
    rest = texts.pop() ?? "";
    for (const text of texts) yield { text: unpadded(text), line: line++, isTerminated: true };
  }
  if (rest !== "") yield { text: unpadded(rest), line, isTerminated: false };
}
