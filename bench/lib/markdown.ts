/** Markdown tables with aligned columns, so that reports are also readable in a terminal. */

/** The first column has names, and is aligned to the left. The others have figures. */
export function table(titles: readonly string[], rows: readonly (readonly string[])[]): string {
  const widths = titles.map((title, at) => Math.max(3, title.length, ...rows.map((row) => row[at]?.length ?? 0)));
  const padded = (cell: string, at: number) =>
    at === 0 ? cell.padEnd(widths[at] ?? 0) : cell.padStart(widths[at] ?? 0);
  const rule = widths.map((width, at) => (at === 0 ? "-" : ":").padStart(width, "-"));
  return [titles, rule, ...rows].map((cells) => `| ${cells.map(padded).join(" | ")} |`).join("\n");
}
