/** What a session (session.ts) has been asked to check. Its parts, such as the saver of traces, all start from this. */

import type { JobItem } from "../../../job/job-item.ts";
import type { SkippedConfigurations } from "../../../report/final-summary.ts";
import type { Invocation } from "../cli/terminal.ts";

export interface SessionScope extends Invocation {
  readonly command: "check" | "simulate";

  readonly all: readonly JobItem[];
  /** The configurations of this shard, or else `all`. */
  readonly chosen: readonly JobItem[];
  readonly skips: readonly SkippedConfigurations[];
}
