/** Reads text files, including Windows-style files that have a byte order mark or are encoded in UTF-16. */
import { closeSync, existsSync, openSync, readFileSync, readSync, statSync } from "node:fs";
import { SynodError, summariseError } from "../errors.ts";
import { FILE_TOO_LONG, MAX_FILE_LENGTH } from "./limits.ts";

/**
 * Returns the contents of a text file. Throws SYN024 if it cannot be read or decoded. If it is too long for a string,
 * throws the error that `createError` creates, without loading the file.
 */
export function readTextFile(
  path: string,
  createError = (problem: string): Error => createFileError(path, problem),
): string {
  try {
    const { size } = statSync(path);
    if (size <= MAX_FILE_LENGTH) {
      const bytes = readFileSync(path);
      return new TextDecoder(detectEncoding(bytes), { fatal: true }).decode(bytes);
    }
    // A character takes up to three bytes. If that leaves a doubt, count them first.
    let count = 0;
    const fits = ({ length }: string) => {
      count += length;
      return count <= MAX_FILE_LENGTH;
    };
    if (size <= 3 * MAX_FILE_LENGTH && decodeInChunks(path).every(fits)) return [...decodeInChunks(path)].join("");
  } catch (failure) {
    throw createReadError(path, failure);
  }
  throw createError(FILE_TOO_LONG);
}

/** Decodes a file that has more bytes than Node can decode at once. */
function* decodeInChunks(path: string): Generator<string> {
  const file = openSync(path, "r");
  try {
    const bytes = new Uint8Array(2 ** 16);
    let size = readSync(file, bytes);
    const decoder = new TextDecoder(detectEncoding(bytes), { fatal: true });
    for (; size > 0; size = readSync(file, bytes)) yield decoder.decode(bytes.subarray(0, size), { stream: true });
    yield decoder.decode();
  } finally {
    closeSync(file);
  }
}

/** Like `readTextFile`, but a missing file counts as empty. */
export const readTextIfExists = (path: string): string => (existsSync(path) ? readTextFile(path) : "");

/** Parses a JSON file, or text already read from it. Throws SYN024 on failure. */
export function readJsonFile(path: string, text = readTextFile(path)): unknown {
  try {
    return JSON.parse(text);
  } catch (failure) {
    throw createReadError(path, failure);
  }
}

/** Converts a failure to read or decode a file into a SynodError. */
export function createReadError(path: string, failure: unknown): SynodError {
  const { code } = failure as NodeJS.ErrnoException;
  if (code === "ERR_ENCODING_INVALID_ENCODED_DATA")
    return createFileError(path, "it is not UTF-8", "Save it again as UTF-8.");
  if (code === "EISDIR") return createFileError(path, "it is a folder");
  return createFileError(path, code === "ENOENT" ? "there is no such file" : summariseError(failure));
}

const createFileError = (path: string, problem: string, hint?: string) =>
  new SynodError("cannotRead", `cannot read ${path}: ${problem}`, { hint });

/** Detects the encoding from the byte order mark or the first character, which is ASCII in every file Synod reads. */
export function detectEncoding([first, second]: Uint8Array): string {
  if ((first === 0xff && second === 0xfe) || second === 0) return "utf-16le";
  return (first === 0xfe && second === 0xff) || first === 0 ? "utf-16be" : "utf-8";
}
