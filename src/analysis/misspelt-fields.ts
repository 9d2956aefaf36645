/**
 * Decides whether a field that a property has failed to find can never exist. This rests on the type of its holder or
 * on the source of the model, and not on the states that were reached, so it is true after any number of runs.
 */
import { definingSites, filesIn, isOwnFile, type Sites } from "../base/site.ts";
import { nearest } from "../define/names.ts";
import { FieldNames } from "../rewrite/field-names.ts";
import { withImports } from "../rewrite/source-files.ts";
import { messageTypeAt } from "./field-paths.ts";
import type { Missing } from "./recorded-reads.ts";

/** The code of a model and of one of its properties. It is read only once there is a suspect. */
export class ModelSource {
  private ownNames: FieldNames | undefined;
  private allNames: FieldNames | undefined;
  private readonly definitions: readonly (Sites | undefined)[];

  constructor(definitions: readonly (Sites | undefined)[]) {
    this.definitions = definitions;
  }

  /** The files that the user has written. */
  private get own(): FieldNames {
    this.ownNames ??= new FieldNames(withImports(this.definitions.flatMap(filesIn), isOwnFile));
    return this.ownNames;
  }

  /** These include the models and properties that come with Synod. */
  private get all(): FieldNames {
    const files = () => this.definitions.flatMap(definingSites).map(({ file }) => file);
    this.allNames ??= new FieldNames(withImports(files(), () => true));
    return this.allNames;
  }

  neverHas({ path, holders, siblings }: Missing): boolean {
    const field = path.at(-1) as string;
    if (!holders.has("object") && (!holders.has("array") || field === "size")) return true;
    // An object that may be empty is a dictionary, and keys such as `k1` are often generated.
    if (holders.has("empty object") || /\d/.test(field)) return false;
    const type = messageTypeAt(path.slice(0, -1));
    const isCreatedIn = (code: FieldNames, name: string) =>
      type === undefined ? code.creates(name) : code.createsInMessage(name, type);
    if (isCreatedIn(this.own, field) || !this.own.reads(field)) return false;
    const others = [...siblings];
    if (others.every((name) => this.own.creates(name))) return true;
    // The object comes from other code, which may not have been found, so a similar name must confirm the typo.
    const isSimilar = nearest(field, others) !== undefined || others.some((name) => name.startsWith(field));
    return isSimilar && !this.own.isIncomplete && !isCreatedIn(this.all, field);
  }

  /** Returns whether the user's view provides `meant`, and cannot provide `field`. */
  hasInstead(field: string, meant: string): boolean {
    return !this.own.creates(field) && this.own.creates(meant);
  }
}
