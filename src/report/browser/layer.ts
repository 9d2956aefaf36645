/** The input of the components that draw the layers of the trace viewer's sequence diagram. */

import type { RunPageData } from "../page/run-page-data.ts";
import type { ValueBand } from "./bands.ts";
import type { LaneGeometry } from "./layout.ts";
import type { TimerTracks } from "./tracks.ts";

export interface LayerProps {
  readonly run: RunPageData;
  readonly geometry: LaneGeometry;
  readonly bands: readonly ValueBand[];
  readonly tracks: TimerTracks;
  /** The visible rows. */
  readonly first: number;
  readonly last: number;
}
