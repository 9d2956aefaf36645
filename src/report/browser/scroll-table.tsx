/** The frame of every wide table on the pages. It scrolls horizontally. */
import type { ComponentProps } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { toPrintable } from "../../base/printable.ts";
import { ShortText } from "./value.tsx";

interface ScrollTableProps extends Pick<ComponentProps<"table">, "class" | "style" | "children"> {
  readonly label: string;
  /** The headings of the columns after the first, which has the names of the rows. */
  readonly columns?: readonly string[];
  /** The selected step, and the node that takes it. The table scrolls to the column of that node. */
  readonly at?: number;
  readonly actor?: string | undefined;
}

export function ScrollTable({ label, columns, at, actor, children, ...attributes }: ScrollTableProps) {
  const frame = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const column = frame.current?.querySelector<HTMLElement>("th.acts");
    if (!frame.current || !column) return;
    const start = column.offsetLeft;
    const end = start + column.offsetWidth;
    const { scrollLeft, clientWidth } = frame.current;
    // The first column, with the names of the fields, stays in place and covers what is scrolled beneath it.
    const namesWidth = column.parentElement?.querySelector("td")?.offsetWidth ?? 0;
    if (start < scrollLeft + namesWidth || end > scrollLeft + clientWidth)
      frame.current.scrollLeft = Math.max(0, end - clientWidth);
  }, [at]);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the table must be scrollable with the keyboard
    <section ref={frame} class="table" tabIndex={0} aria-label={toPrintable(label)}>
      <table {...attributes}>
        {columns && (
          <thead>
            <tr>
              <td />
              {columns.map((name) => (
                <th key={name} scope="col" class={actor === name ? "acts" : ""}>
                  <ShortText text={name} limit={40} />
                </th>
              ))}
            </tr>
          </thead>
        )}
        <tbody>{children}</tbody>
      </table>
    </section>
  );
}
