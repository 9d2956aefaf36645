/** A thread of `synod check`: finds the same configurations, and searches some of them. */
import { givenData } from "../../threads/thread.ts";
import { joinPool } from "../../threads/worker-pool.ts";
import { type SearchInput, searchOne } from "../check.ts";
import { choose, sameAmong } from "../selection.ts";
import type { News } from "./side-by-side.ts";

const input = givenData() as SearchInput;
const chosen = await choose(input.folder, input.options);
joinPool<unknown, News>(async (at, tell, signal) => {
  return await searchOne(sameAmong(chosen, input.names[at]), input, { signal, onProgress: (...news) => tell(news) });
});
