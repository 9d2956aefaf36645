/**
 * Renders a state value in the trace viewer, with the changes made by a step. Additions are highlighted, removals are
 * struck through, and long unchanged parts are collapsed. `Text` and `ShortText` render the strings of a model on all
 * pages.
 */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { toPrintable } from "../../base/printable.ts";
import { BRACKETS, type DecodedItem, type PageValuePool } from "../page/value-pool.ts";

interface ValueDiffProps {
  readonly values: PageValuePool;
  /** The ID of the value before the step. It is the same ID if nothing changed, and undefined if the value is new. */
  readonly before?: number | undefined;
  readonly after: number | undefined;
}

/** How many collection members and string characters are shown before expanding. */
const MAX_MEMBERS = 12;
const MAX_CHARACTERS = 120;

export function ValueDiff({ values, before, after }: ValueDiffProps) {
  if (before === after || before === undefined)
    return after === undefined ? null : <PlainValue values={values} value={after} />;
  if (after === undefined)
    return (
      <del>
        <PlainValue values={values} value={before} />
      </del>
    );
  const old = values.decode(before);
  const now = values.decode(after);
  if (old.kind === "atom" || now.kind === "atom" || old.kind !== now.kind)
    return (
      <>
        <del>
          <PlainValue values={values} value={before} />
        </del>{" "}
        <ins>
          <PlainValue values={values} value={after} />
        </ins>
      </>
    );
  return <Members values={values} kind={now.kind} before={old.items} after={now.items} />;
}

function PlainValue({ values, value }: { readonly values: PageValuePool; readonly value: number }) {
  const decoded = values.decode(value);
  if (decoded.kind === "atom") return <Text text={decoded.text} />;
  return <Members values={values} kind={decoded.kind} before={decoded.items} after={decoded.items} />;
}

interface MembersProps {
  readonly values: PageValuePool;
  readonly kind: keyof typeof BRACKETS;
  readonly before: readonly DecodedItem[];
  readonly after: readonly DecodedItem[];
}

/** Renders the items of a collection or the fields of an object. A long one shows its first and its changed items. */
function Members({ values, kind, before, after }: MembersProps) {
  const [isOpen, setIsOpen] = useState(false);
  const oldItems = new Map(before.map((item) => [item.key, item]));
  const currentKeys = new Set(after.map(({ key }) => key));
  // The items that the step has removed come last.
  const all = [...after, ...before.filter(({ key }) => !currentKeys.has(key))];
  if (all.length === 0) return <span class="none">none</span>;
  const isChanged = (item: DecodedItem) => oldItems.get(item.key)?.value !== item.value || !currentKeys.has(item.key);
  const isShown = (item: DecodedItem, at: number) =>
    isOpen || all.length <= MAX_MEMBERS || at < MAX_MEMBERS / 2 || isChanged(item);
  const shown = all.filter(isShown).slice(0, isOpen ? all.length : 4 * MAX_MEMBERS);
  const followsHiddenItem = (item: DecodedItem, at: number) => shown[at - 1] !== all[all.indexOf(item) - 1];
  const parts = shown.map((item, at) => (
    <>
      {at > 0 && (kind === "record" ? " · " : ", ")}
      {kind !== "record" && !isOpen && followsHiddenItem(item, at) && "…, "}
      <Member
        values={values}
        kind={kind}
        item={item}
        before={oldItems.get(item.key)}
        isGone={!currentKeys.has(item.key)}
      />
    </>
  ));
  const [start, end] = kind === "record" ? ["", ""] : BRACKETS[kind];
  const hiddenCount = all.length - shown.length;
  return (
    <>
      {start}
      {parts}
      {hiddenCount > 0 && <MoreButton onClick={() => setIsOpen(true)}>{`${hiddenCount} more`}</MoreButton>}
      {end}
    </>
  );
}

interface MemberProps extends Pick<MembersProps, "values" | "kind"> {
  readonly item: DecodedItem;
  readonly before: DecodedItem | undefined;
  readonly isGone: boolean;
}

/** Renders the key of a Map entry or the name of a field. The items of arrays and sets have none. */
function renderMemberName({ values, kind, item }: Pick<MemberProps, "values" | "kind" | "item">) {
  if (item.keyValue !== undefined)
    return (
      <>
        <PlainValue values={values} value={item.keyValue} />
        {": "}
      </>
    );
  if (kind !== "record") return null;
  return (
    <>
      <span class="name">
        <Text text={item.key} />
      </span>{" "}
    </>
  );
}

function Member({ values, kind, item, before, isGone }: MemberProps) {
  const name = renderMemberName({ values, kind, item });
  const value = <ValueDiff values={values} before={before?.value} after={item.value} />;
  const whole = (
    <>
      {name}
      {value}
    </>
  );
  if (isGone) return <del>{whole}</del>;
  return before === undefined ? <ins>{whole}</ins> : whole;
}

/**
 * Renders model-supplied text, truncated to `limit`. It is isolated so that it cannot affect the layout or direction of
 * the line.
 */
export function ShortText({ text, limit }: { readonly text: string; readonly limit: number }) {
  return <bdi>{toPrintable(text, limit)}</bdi>;
}

/** Renders model-supplied text, with a button to expand it if it exceeds `limit`. */
export function Text({ text, limit = MAX_CHARACTERS }: { readonly text: string; readonly limit?: number }) {
  const [isOpen, setIsOpen] = useState(false);
  if (text.length <= limit || isOpen) return <bdi>{toPrintable(text, Number.POSITIVE_INFINITY)}</bdi>;
  return (
    <>
      <bdi>{toPrintable(text, limit)}</bdi>
      <MoreButton
        onClick={() => setIsOpen(true)}
      >{`${(text.length - limit).toLocaleString("en-US")} more characters`}</MoreButton>
    </>
  );
}

function MoreButton({ onClick, children }: { readonly onClick: () => void; readonly children: ComponentChildren }) {
  return (
    <button type="button" class="more" onClick={onClick}>
      {children}
    </button>
  );
}
