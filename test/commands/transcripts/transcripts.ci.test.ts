// Each Markdown file in this directory is a CLI transcript, which is rerun and compared in full. After an intended
// change, update them with `-u` and review the diff.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { rerun } from "./transcript.ts";

const transcripts = readdirSync(import.meta.dirname).filter((name) => name.endsWith(".md"));

test.each(transcripts)("%s matches the CLI output", async (name) => {
  const path = join(import.meta.dirname, name);
  await expect(await rerun(readFileSync(path, "utf8"))).toMatchFileSnapshot(path);
});
