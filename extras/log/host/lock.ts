/**
 * Locks a directory with a Unix socket, which accepts connections for as long as its process is alive. A stale lock
 * left by `kill -9` or a power failure therefore never blocks a restart. A PID file would not work, because the ID may
 * have been reused and processes in different containers may share one.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync, rmSync, symlinkSync, unlinkSync } from "node:fs";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { SynodError, summariseError } from "../../internal.ts";

const NAME = "lock-";
/** The maximum length of a socket path in bytes. Operating systems truncate longer paths. */
const LONGEST_PATH = 103;

/** Acquires the lock, which the caller releases by closing it. Throws SYN032 if another process holds it. */
export async function lock(folder: string): Promise<{ close(): void }> {
  const own = `${NAME}${randomBytes(4).toString("hex")}`;
  if (Buffer.byteLength(join(folder, own)) <= LONGEST_PATH) return await lockThrough(folder, folder, own);
  // A symbolic link gives the folder a short path for as long as it takes to bind the socket and try the others.
  const link = join(tmpdir(), `synod-${own}`);
  if (Buffer.byteLength(join(link, own)) > LONGEST_PATH)
    throw new SynodError("cannotWrite", `cannot lock ${folder}: its path and that of ${tmpdir()} are both too long`, {
      hint: "Set TMPDIR to a shorter path.",
    });
  symlinkSync(resolve(folder), link);
  try {
    return await lockThrough(link, folder, own);
  } finally {
    unlinkSync(link);
  }
}

async function lockThrough(path: string, folder: string, own: string): Promise<{ close(): void }> {
  const server = createServer((socket) => socket.destroy());
  const close = () => {
    server.close();
    rmSync(join(folder, own), { force: true });
  };
  await once(server.listen(join(path, own)), "listening").catch((failure) => {
    throw new SynodError("cannotWrite", `cannot lock ${folder}: ${summariseError(failure)}`, {
      hint: "It must be on a local disk.",
    });
  });
  // Each process listens before it looks for others, so if two start at once, at least one of them sees the other.
  for (const name of readdirSync(folder).filter((each) => each.startsWith(NAME) && each !== own)) {
    if (await answers(join(path, name))) {
      close();
      throw new SynodError("alreadyThere", `another process uses the folder ${folder}`, {
        hint: "Each server needs its own folder.",
      });
    }
    rmSync(join(folder, name), { force: true });
  }
  return { close };
}

function answers(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code !== "ECONNREFUSED" && code !== "ENOENT"));
  });
}
