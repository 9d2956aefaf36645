/**
 * Draws line plots side by side in one SVG file that supports light and dark themes. A plotting library would be
 * Synod's largest dependency.
 */

import { compareSortKeys, dedupe, listNames } from "../../base/lists.ts";
import { escapeXml } from "../../report/parts/markup.ts";

export type PlotPanel = { readonly title: string; readonly series: readonly PlotSeries[] };

export type PlotSeries = { readonly name: string; readonly points: readonly PlotPoint[] };

export type PlotPoint = { readonly x: number; readonly y: number };

/** The size of a panel, its margins, and the height of a row of the legend, in pixels. */
const WIDTH = 380;
const HEIGHT = 260;
const LEFT = 52;
const TOP = 40;
const RIGHT = 20;
const BOTTOM = 48;
const LEGEND = 28;

// The palette is colour-blind safe, and the markers distinguish the series in print.
const STYLE = `
  text { font: 12px system-ui, sans-serif; fill: #24292f; }
  .title { font-weight: 600; }
  .grid { stroke: #d0d7de; stroke-width: 1; }
  .line { fill: none; stroke-width: 2; }
  .s0 { stroke: #0072b2; } .s1 { stroke: #d55e00; } .s2 { stroke: #009e73; } .s3 { stroke: #cc79a7; }
  .s4 { stroke: #8c6d1f; } .s5 { stroke: #56606b; }
  .mark { fill: #ffffff; stroke-width: 2; }
  .ring { fill: none; stroke-width: 2; }
  .paper { fill: #ffffff; }
  @media (prefers-color-scheme: dark) {
    text { fill: #e6edf3; }
    .grid { stroke: #3d444d; }
    .s0 { stroke: #56b4e9; } .s1 { stroke: #e69f00; } .s2 { stroke: #2bc59a; } .s3 { stroke: #e3a6c6; }
    .s4 { stroke: #f0e442; } .s5 { stroke: #a9b4bf; }
    .mark, .paper { fill: #0d1117; }
  }`;

/** A linear scale from zero, with at most five intervals of a round size. */
function computeLinearTicks(values: readonly number[]): number[] {
  const most = Math.max(1, ...values);
  const power = 10 ** Math.floor(Math.log10(most / 5));
  const step = [1, 2, 5, 10].map((each) => Math.max(1, each * power)).find((each) => most / each <= 5) ?? most;
  return Array.from({ length: Math.ceil(most / step) + 1 }, (_, at) => at * step);
}

/** Lays out an axis between two pixel positions, from its first tick to its last. Returns the pixel of a value. */
function createScale(ticks: readonly number[], from: number, to: number): (value: number) => number {
  const low = ticks[0] ?? 0;
  const high = ticks.at(-1) ?? 0;
  return (value) => roundPixels(from + (high === low ? 0.5 : (value - low) / (high - low)) * (to - from));
}

export function renderPlotSvg(xTitle: string, panels: readonly PlotPanel[]): string {
  const width = WIDTH * panels.length;
  const names = listNames(panels[0]?.series ?? []);
  // An entry of the legend has a sample of its line, and about 7 pixels for each character of its name.
  const entryWidth = Math.max(100, ...names.map((name) => 52 + 7 * name.length));
  const entriesPerRow = Math.max(1, Math.floor((width - LEFT) / entryWidth));
  const height = HEIGHT + LEGEND * Math.max(1, Math.ceil(names.length / entriesPerRow));
  const legend = names.map((name, at) => {
    const x = LEFT + (at % entriesPerRow) * entryWidth;
    const y = HEIGHT + LEGEND * (Math.floor(at / entriesPerRow) + 0.5);
    return `<line class="line s${at}" x1="${x}" x2="${x + 28}" y1="${y}" y2="${y}"/>
${renderMarker({ x: x + 14, y }, at)}
<text x="${x + 36}" y="${y + 4}">${escapeXml(name)}</text>`;
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">
<title>${escapeXml(`${panels.map(({ title }) => title).join(" and ")}, by ${xTitle}`)}</title>
<style>${STYLE}
</style>
<rect class="paper" width="${width}" height="${height}"/>
${panels.map((panel, at) => renderPanel(panel, xTitle, at * WIDTH)).join("\n")}
${legend.join("\n")}
</svg>
`;
}

function renderPanel({ title, series }: PlotPanel, xTitle: string, offset: number): string {
  const points = series.flatMap((each) => each.points);
  // The horizontal axis has a tick at each size of the model.
  const sizes = dedupe(points.map((point) => point.x)).sort(compareSortKeys);
  const levels = computeLinearTicks(points.map((point) => point.y));
  const toX = createScale(sizes, LEFT, WIDTH - RIGHT);
  const toY = createScale(levels, HEIGHT - BOTTOM, TOP);
  const columns = sizes.map((size) => {
    const x = toX(size);
    return `<line class="grid" x1="${x}" x2="${x}" y1="${TOP}" y2="${HEIGHT - BOTTOM}"/>
<text text-anchor="middle" x="${x}" y="${HEIGHT - BOTTOM + 18}">${size}</text>`;
  });
  const rows = levels.map((level) => {
    const y = toY(level);
    return `<line class="grid" x1="${LEFT}" x2="${WIDTH - RIGHT}" y1="${y}" y2="${y}"/>
<text text-anchor="end" x="${LEFT - 8}" y="${y + 4}">${level}</text>`;
  });
  const lines = series.map((each, at) => {
    const places = each.points.map(({ x, y }) => ({ x: toX(x), y: toY(y) }));
    return `<polyline class="line s${at}" points="${places.map((place) => `${place.x},${place.y}`).join(" ")}"/>
${places.map((place) => renderMarker(place, at)).join("\n")}`;
  });
  return `<g transform="translate(${offset} 0)">
<text class="title" x="${LEFT}" y="${TOP - 16}">${escapeXml(title)}</text>
${[...columns, ...rows].join("\n")}
<text text-anchor="middle" x="${(LEFT + WIDTH - RIGHT) / 2}" y="${HEIGHT - 8}">${escapeXml(xTitle)}</text>
${lines.join("\n")}
</g>`;
}

const roundPixels = (pixels: number): number => Math.round(pixels * 10) / 10;

/**
 * Draws a circle, square or diamond. Later series use larger markers so that they remain visible where points overlap.
 */
function renderMarker({ x, y }: PlotPoint, seriesIndex: number): string {
  const shape = seriesIndex % 3;
  const radius = 4 + 3 * Math.floor(seriesIndex / 3);
  const kind = seriesIndex < 3 ? "mark" : "ring";
  if (shape === 0) return `<circle class="${kind} s${seriesIndex}" cx="${x}" cy="${y}" r="${radius}"/>`;
  const half = radius - 0.5;
  const turn = shape === 1 ? "" : ` transform="rotate(45 ${x} ${y})"`;
  return `<rect class="${kind} s${seriesIndex}" x="${roundPixels(x - half)}" y="${roundPixels(y - half)}" width="${2 * half}" height="${2 * half}"${turn}/>`;
}
