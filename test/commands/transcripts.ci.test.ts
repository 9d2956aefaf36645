// Each Markdown file in transcripts/ is a CLI transcript, which is rerun and compared in full. After an intended
// change, update them with `-u` and review the diff.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { rerun } from "../support/transcript.ts";

const directory = join(import.meta.dirname, "transcripts");

test.each(readdirSync(directory))("%s matches the CLI output", async (name) => {
  const path = join(directory, name);
  await expect(await rerun(readFileSync(path, "utf8"))).toMatchFileSnapshot(path);
});
