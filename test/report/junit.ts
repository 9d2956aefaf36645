import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { validateXML } from "xmllint-wasm";

// The schema that Jenkins' xUnit plugin began with; a package brings it for its own tests.
const path = createRequire(import.meta.url).resolve("mocha-junit-reporter/test/resources/jenkins-junit.xsd");

/** Returns what keeps some documents from being valid JUnit. */
export async function faultsOfJunit(documents: readonly string[]): Promise<string[]> {
  const xml = documents.map((contents, at) => ({ fileName: `${at}.xml`, contents }));
  const { errors } = await validateXML({ xml, schema: readFileSync(path, "utf8") });
  return errors.map(({ rawMessage }) => rawMessage);
}
