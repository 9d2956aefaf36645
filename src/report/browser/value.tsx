/**
 * Renders a state value in the trace viewer, with the changes made by a step. Additions are highlighted, removals are
 * struck through, and long unchanged parts are collapsed. `Text` and `ShortText` render the strings of a model on all
 * pages.
 */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../../base/numbers.ts";
import { toPrintable } from "../../base/printable.ts";
import { BRACKETS, type DecodedItem } from "../page/value-pool.ts";
import { useRunView } from "./run-view.tsx";

interface ValueDiffProps {
  /** The ID of the value before the step. It is the same ID if nothing changed, and undefined if the value is new. */
  readonly before?: number | undefined;
  readonly after: number | undefined;
}

/** How many collection members and string characters are shown before expanding. */
const MAX_MEMBERS = 12;
const MAX_CHARACTERS = 120;

export function ValueDiff({ before, after }: ValueDiffProps) {
  const { values } = useRunView();
  if (before === after || before === undefined) return after === undefined ? null : <PlainValue value={after} />;
  const removed = (
    <del>
      <PlainValue value={before} />
    </del>
  );
  if (after === undefined) return removed;
  const old = values.decode(before);
  const now = values.decode(after);
  if (old.kind !== "atom" && old.kind === now.kind)
    return <Members kind={now.kind} before={old.items} after={now.items} />;
  return (
    <>
      {removed}{" "}
      <ins>
        <PlainValue value={after} />
      </ins>
    </>
  );
}

function PlainValue({ value }: { readonly value: number }) {
  const decoded = useRunView().values.decode(value);
  if (decoded.kind === "atom") return <Text text={decoded.text} />;
  return <Members kind={decoded.kind} before={decoded.items} after={decoded.items} />;
}

interface MembersProps {
  readonly kind: keyof typeof BRACKETS;
  readonly before: readonly DecodedItem[];
  readonly after: readonly DecodedItem[];
}

/** Renders the items of a collection or the fields of an object. A long one shows its first and its changed items. */
function Members({ kind, before, after }: MembersProps) {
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
  const renderMember = ({ key, keyValue, value }: DecodedItem) => {
    const old = oldItems.get(key);
    const member = (
      <>
        {keyValue !== undefined && (
          <>
            <PlainValue value={keyValue} />
            {": "}
          </>
        )}
        {kind === "record" && (
          <>
            <span class="name">
              <Text text={key} />
            </span>{" "}
          </>
        )}
        <ValueDiff before={old?.value} after={value} />
      </>
    );
    if (!currentKeys.has(key)) return <del>{member}</del>;
    return old === undefined ? <ins>{member}</ins> : member;
  };
  const parts = shown.map((item, at) => (
    <>
      {at > 0 && (kind === "record" ? " · " : ", ")}
      {kind !== "record" && !isOpen && followsHiddenItem(item, at) && "…, "}
      {renderMember(item)}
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

interface TextProps {
  readonly text: string;
  readonly limit?: number;
}

/**
 * Renders model-supplied text, truncated to `limit`. It is isolated so that it cannot affect the layout or direction of
 * the line.
 */
export function ShortText({ text, limit = MAX_CHARACTERS }: TextProps) {
  return <bdi>{toPrintable(text, limit)}</bdi>;
}

export function BoldText(props: TextProps) {
  return (
    <b>
      <ShortText {...props} />
    </b>
  );
}

/** Renders model-supplied text, with a button to expand it if it exceeds `limit`. */
export function Text({ text, limit = MAX_CHARACTERS }: TextProps) {
  const [isOpen, setIsOpen] = useState(false);
  if (text.length <= limit || isOpen) return <bdi>{toPrintable(text, Number.POSITIVE_INFINITY)}</bdi>;
  return (
    <>
      <bdi>{toPrintable(text, limit)}</bdi>
      <MoreButton onClick={() => setIsOpen(true)}>{`${formatCount(text.length - limit)} more characters`}</MoreButton>
    </>
  );
}

interface ParagraphProps extends Pick<TextProps, "limit"> {
  readonly text: string | undefined;
  readonly tag?: "p" | "li" | "small" | "span";
  readonly class?: string;
  readonly role?: "alert";
}

/** Renders `Text` in an element of its own, or nothing if the string is missing or empty. */
export function Paragraph({ text, limit = 400, tag: Tag = "p", ...attributes }: ParagraphProps) {
  return text ? (
    <Tag {...attributes}>
      <Text text={text} limit={limit} />
    </Tag>
  ) : null;
}

function MoreButton({ onClick, children }: { readonly onClick: () => void; readonly children: ComponentChildren }) {
  return (
    <button type="button" class="more" onClick={onClick}>
      {children}
    </button>
  );
}
