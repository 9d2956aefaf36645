/** What `synod/services` exports only for flows that are written as generators. */

export type { Flow } from "./replay/awaitable.ts";
