// Interprets the control sequences with which commands replace their progress and previews.

/** Returns what a terminal of 80 columns shows in the end. */
export function screenOf(output: string): string {
  const [first = "", ...rest] = output.split("\r\u001b[");
  return rest.reduce((screen, part) => {
    const [control = "", up = "0"] = /^(?:2K|(\d+)A.\[J)/.exec(part) ?? [];
    const rows = screen.match(/.{0,80}\n|.{80}/g) ?? [];
    return rows.slice(0, rows.length - Number(up)).join("") + part.slice(control.length);
  }, first);
}
