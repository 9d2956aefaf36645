/** `synod list`: prints an overview of all models, or the details of the named ones. */
import { documentText } from "../report/json.ts";
import { modelData, modelText, overviewText } from "../report/models.ts";
import { indented, printable } from "../report/parts/layout.ts";
import { EXIT } from "./shared/cli/exit.ts";
import type { Options } from "./shared/cli/options.ts";
import { layoutOf, type Terminal } from "./shared/cli/terminal.ts";
import { entriesFor, modelsIn } from "./shared/loading/selection.ts";
import { findUnlistedModels } from "./shared/loading/unlisted-models.ts";

export async function listCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, stdout, stderr } = terminal;
  const models = modelsIn(await entriesFor(folder, options));
  const layout = layoutOf(terminal, options);
  if (!options.isText) stdout.write(documentText({ command: "list", models: models.map(modelData) }));
  else if (options.words.length > 0 || options.verbose)
    stdout.write(`${models.map((model) => modelText(model, layout)).join("\n\n")}\n`);
  else stdout.write(`${overviewText(models, layout)}\n`);
  const warnings = findUnlistedModels(folder, options).map((each) => `warning: ${printable(each, 1000)}`);
  if (warnings.length > 0)
    (options.isText ? stdout : stderr).write(
      `\n${indented(warnings, layout.width, layout.style.yellow, 0).join("\n")}\n`,
    );
  return EXIT.held;
}
