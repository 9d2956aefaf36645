/**
 * Implements the `fake` option of an object node (object-node.ts), which gives each object its own clock and its own
 * random numbers. The elapsed time and the number of random draws affect the object's later steps, so both are hidden
 * fields of the node's state, and survive a crash.
 */
import { combineHash, hashText, mixHash } from "../../base/hash.ts";
import { createDefinitionError } from "../../errors.ts";
import type { Address } from "../define/event.ts";
import { FIRST_DATE, type RandomBitSource } from "../values/purity/sources.ts";
import type { FakedSourceKind, OwnSources } from "../values/purity/stand-ins.ts";
import { toShortText, type Value } from "../values/value.ts";
import type { AnyObjectNode } from "./definition.ts";

/** The hidden fields of the state. A node has only the fields for the fakes that it declares. */
export interface FakeFields {
  /** The milliseconds by which the clock has been advanced. */
  readonly fakeClock?: number;
  /** The number of 32-bit words that have been drawn. */
  readonly fakeRandom?: number;
}

const FIELD_BY_FAKE = { clock: "fakeClock", random: "fakeRandom" } as const;

export function validateFakes(what: string, { fake }: AnyObjectNode): void {
  for (const each of fake || [])
    if (typeof each !== "string" || !Object.hasOwn(FIELD_BY_FAKE, each))
      throw createDefinitionError(`${what}: fake may list "clock" and "random", not ${toShortText(each)}`);
}

export const listFakes = ({ fake }: AnyObjectNode): FakedSourceKind[] =>
  (["clock", "random"] as const).filter((each) => (fake || []).includes(each));

export const listFakeFields = (definition: AnyObjectNode): string[] =>
  listFakes(definition).map((each) => FIELD_BY_FAKE[each]);

/** Returns the fields of a node's fakes in a state. A field that the state lacks is 0. */
export const readFakeFields = (definition: AnyObjectNode, state: object): FakeFields =>
  Object.fromEntries(listFakeFields(definition).map((field) => [field, Reflect.get(state, field) ?? 0]));

/** The last date that JavaScript can represent. */
const LAST_DATE = 8.64e15;

/** The fake clock and random source of one object, for the duration of one call of its code. */
export class RunningFakes implements OwnSources {
  /** The hidden fields as they are now. */
  readonly fields: { -readonly [Field in keyof FakeFields]: number };
  readonly draw: RandomBitSource | undefined;
  private readonly address: Address;

  constructor(address: Address, before: FakeFields) {
    const fields = { ...before };
    this.address = address;
    this.fields = fields;
    if (fields.fakeRandom === undefined) return;
    const seed = hashText(address);
    // A random 32-bit word depends only on the node and on its position in the stream.
    this.draw = () => combineHash(seed, mixHash(++(fields.fakeRandom as number))) >>> 0;
  }

  get elapsed(): number | undefined {
    return this.fields.fakeClock;
  }

  advanceClock(milliseconds: Value): void {
    const what = `${this.address}: advanceClock`;
    if (this.elapsed === undefined)
      throw createDefinitionError(`${what} needs a clock of the object's own`, 'Add `fake: ["clock"]` to its node.');
    if (typeof milliseconds !== "number" || !Number.isInteger(milliseconds) || milliseconds < 0)
      throw createDefinitionError(
        `${what} needs a whole number of milliseconds, 0 or more, not ${toShortText(milliseconds)}`,
      );
    if (FIRST_DATE + this.elapsed + milliseconds > LAST_DATE)
      throw createDefinitionError(`${what} goes beyond the last date that JavaScript has`);
    this.fields.fakeClock = this.elapsed + milliseconds;
  }
}
