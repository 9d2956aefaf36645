/** Parses the JSON that `toJson` writes to journals and sockets. */
import { decodeJson } from "../../internal.ts";

export function fromJson(text: string): unknown {
  const json: unknown = JSON.parse(text);
  // Most input contains no tagged values.
  return text.includes('"#') ? decodeJson(json) : json;
}
