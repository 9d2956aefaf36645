/**
 * Finds the cause of a failure by comparing the model with a git revision: the one that `--against` names, or else HEAD
 * if the model has changed since. A comparison that cannot be made leaves the explanation as it is.
 *
 * A seeded bug takes precedence over the revision unless `--against` is given. Exceptions are not compared. A check
 * that passes does not run git, and so does not validate `--against`. Synod never fetches: if a clone lacks something,
 * the warning gives the command to run.
 */
import { realpathSync } from "node:fs";
import { dirname } from "node:path";
import { printable } from "../../../base/printable.ts";
import { isAuthored } from "../../../base/site.ts";
import type { Checkable } from "../../../define/model.ts";
import { reasonOf } from "../../../errors.ts";
import type { Explanation } from "../../../report/page/picture.ts";
import { baseOf } from "../../../trace/saved.ts";
import type { Options } from "../cli/options.ts";
import type { Terminal } from "../cli/terminal.ts";
import { fileOfModel } from "../loading/models.ts";
import type { CompareRequest } from "./comparing-process.ts";
import { isCode } from "./copy.ts";
import { LoadedRevision } from "./loaded-revision.ts";
import { hintOf } from "./obstacle.ts";
import { repositoriesAt } from "./repository.ts";
import { revisionAt } from "./revision-name.ts";

/** Where a model comes from. `file` is set if it was given on the command line. */
export type Origin = Pick<Checkable, "definedAt"> & { readonly file: string | undefined };

/** The number of digits of a commit's hash that reports show. */
const DIGITS = 7;

export class Comparison {
  private readonly terminal: Terminal;
  private readonly against: string | undefined;
  private readonly added: readonly string[];
  private readonly warn: (line: string) => void;
  private readonly warned = new Set<string>();
  /** The model that was compared last, which is kept for its other failures. `label` resolves once it has loaded. */
  private latest: { readonly key: string; readonly label: Promise<string> } | undefined;
  private loaded: LoadedRevision | undefined;

  constructor(terminal: Terminal, options: Options, warn: (line: string) => void) {
    this.terminal = terminal;
    this.against = options.against;
    this.added = options.with;
    this.warn = warn;
  }

  /** Returns the explanation of a violation, with the cause that the revision shows, if any. Never throws. */
  async explain(explanation: Explanation | undefined, origin: Origin, trace: CompareRequest) {
    const { signal } = this.terminal;
    if (explanation === undefined || signal.aborted) return explanation;
    // A seeded bug already explains the failure.
    if (explanation.cause !== undefined && this.against === undefined) return explanation;
    try {
      const name = baseOf(trace.model);
      const key = `${name} ${origin.file}`;
      if (this.latest?.key !== key) this.latest = { key, label: this.load(name, origin) };
      const revision = await this.latest.label;
      const cause = await this.loaded?.compare(trace);
      return cause === undefined ? explanation : { ...explanation, cause: { ...cause, revision } };
    } catch (failure) {
      if (this.against === undefined || signal.aborted) return explanation;
      const line = printable(`warning: cannot compare with ${this.against || '""'}: ${reasonOf(failure)}`, 400);
      const hint = hintOf(failure);
      if (!this.warned.has(line)) this.warn(hint === undefined ? line : `${line}\n      ${printable(hint)}`);
      this.warned.add(line);
      return explanation;
    }
  }

  async end(): Promise<void> {
    await this.loaded?.end();
    this.loaded = undefined;
  }

  /** Loads a model of the revision, unless there is nothing to compare. Returns the revision's name for reports. */
  private async load(name: string, { file, definedAt }: Origin): Promise<string> {
    await this.end();
    const { signal } = this.terminal;
    const { against = "HEAD", added } = this;
    const folder = realpathSync(this.terminal.folder);
    const entry = realpathSync(await fileOfModel(folder, { file, name }));
    const { name: label, ...revision } = await revisionAt(dirname(entry), against);
    const repositories = await repositoriesAt(revision);
    const isNamed = this.against !== undefined;
    // The child process finds out which files the model imports, because recording that would slow down every check.
    if (isNamed || repositories.some(({ changed }) => changed.some(isCode))) {
      const sources = [...new Set(definedAt?.().map((site) => site.file))].filter(isAuthored);
      this.loaded = new LoadedRevision(folder, signal);
      await this.loaded.load({ revision, repositories, isNamed, folder, name, file, entry, sources, added });
    }
    const hash = revision.commit.slice(0, DIGITS);
    return revision.commit.startsWith(against) && against.length >= DIGITS ? hash : `${label} (${hash})`;
  }
}
