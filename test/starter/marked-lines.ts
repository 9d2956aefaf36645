/** The lines of the replication starter that break a guarantee, and copies of it with such a change. */
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type CheckOptions, check, type Model } from "synod";

export const STARTER = join(import.meta.dirname, "../../starter/replication");

const MARK =
  /\/\/ To break ([a-z-]+), (?:replace `(.+)` with `(.+)`|delete `(.+)`|add `(.+)`) in the next line\.\n(.*)/g;

export const marks = ["client.ts", "leader.ts", "replica.ts"].flatMap((file) => {
  const text = readFileSync(join(STARTER, file), "utf8");
  return [...text.matchAll(MARK)].map(([whole, guarantee = "", old, replacement = "", deleted, added, line = ""]) => {
    const wanted = old ?? deleted;
    const changed = wanted === undefined ? line.replace(/;$/, ` ${added};`) : line.replace(wanted, replacement);
    return { guarantee, file, text: text.replace(whole, changed) };
  });
});

export async function copyWith(parent: string, name: string, file: string, text: string): Promise<Model> {
  cpSync(STARTER, join(parent, name), { recursive: true });
  writeFileSync(join(parent, name, file), text);
  return (await import(join(parent, name, "log.ts"))).log;
}

export async function violatedIn(broken: Model, options: CheckOptions): Promise<string | undefined> {
  const model = broken();
  const safety = { ...model, properties: model.properties.filter(({ kind }) => kind === "always") };
  const { properties } = await check(safety, options);
  return properties.find(({ status }) => status === "violated")?.name;
}
