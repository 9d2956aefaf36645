// Opens Synod's HTML pages in Chromium, if it is installed.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";
import { findProgram } from "../../support/programs.ts";

/** The path to Chromium, or undefined if it is not installed. */
export const executablePath = findProgram(["chromium", "chromium-browser", "google-chrome"]);

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Returns the accessibility rules that a page violates, with their locations. */
export async function foundByAxe(page: Page): Promise<readonly (readonly string[])[]> {
  await page.evaluate(axe);
  const { violations } = await page.evaluate<{ violations: { id: string; nodes: { html: string }[] }[] }>("axe.run()");
  return violations.map(({ id, nodes }) => [id, ...nodes.map(({ html }) => html)]);
}

/** The work of a page. Unlike time, it does not depend on the machine or its load. */
interface Work {
  /** Calls of the page's own functions, including those of Preact. */
  readonly calls: number;
  /** Changes to the DOM, which the browser must lay out and paint. */
  readonly mutations: number;
}

/** Waits for the effects and scroll events that follow a render, and for the renders that they cause. */
const SETTLE = `(async () => {
  for (let frame = 0; frame < 3; frame++) await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
})()`;

const COUNT_MUTATIONS = `{
  window.mutations = 0;
  const everything = { subtree: true, childList: true, attributes: true, characterData: true };
  new MutationObserver((records) => (window.mutations += records.length)).observe(document, everything);
}`;

/** Reloads a page, waits until it is ready, and counts the work that it does in response to an action. */
export async function countWork(page: Page, ready: () => Promise<void>, action: () => Promise<void>): Promise<Work> {
  const session = await page.context().newCDPSession(page);
  try {
    await session.send("Profiler.enable");
    await session.send("Profiler.startPreciseCoverage", { callCount: true });
    // V8 may not count the calls of functions that ran before coverage started.
    await page.reload();
    await ready();
    await page.evaluate(SETTLE);
    await page.evaluate(COUNT_MUTATIONS);
    // Taking the coverage resets its counters.
    await session.send("Profiler.takePreciseCoverage");
    await action();
    await page.evaluate(SETTLE);
    const { result } = await session.send("Profiler.takePreciseCoverage");
    // Playwright's own scripts have no URL.
    const functions = result.filter(({ url }) => url !== "").flatMap((script) => script.functions);
    const calls = functions.reduce((sum, { ranges }) => sum + (ranges[0]?.count ?? 0), 0);
    const mutations = await page.evaluate<number>("window.mutations");
    // Zero would satisfy every limit.
    if (calls === 0 || mutations === 0) throw new Error(`counted ${calls} calls and ${mutations} mutations`);
    return { calls, mutations };
  } finally {
    await session.detach();
  }
}

/** Returns the text of a page, including its tooltips and screen reader labels. */
export async function textOn(page: Page): Promise<string> {
  return await page.evaluate<string>(`[
    document.body.innerText,
    ...[...document.querySelectorAll("[title], [aria-label]")].map((each) => each.title + each.ariaLabel),
  ].join("\\n")`);
}

/** Matches invisible characters, some of which can reverse the text direction. */
export const HIDDEN = /\p{Cf}|(?![\n\t])\p{Cc}/u;

export interface Look {
  readonly width?: number;
  readonly height?: number;
  readonly scheme?: "light" | "dark";
  /** The URL fragment. */
  readonly at?: string;
}

/** An open page, with the requests that it made and the errors that it logged. */
export interface Opened {
  readonly page: Page;
  readonly requests: readonly string[];
  readonly complaints: readonly string[];
}

export class Screen {
  private readonly folder = mkdtempSync(join(tmpdir(), "synod-page-"));
  private readonly browser: Browser;
  /** All pages reuse one tab, because opening a new tab takes longer than most tests. */
  private readonly page: Page;
  private pages = 0;

  private constructor(browser: Browser, page: Page) {
    this.browser = browser;
    this.page = page;
  }

  static async start(): Promise<Screen> {
    if (executablePath === undefined) throw new Error("Chromium is not installed");
    const args = ["--no-sandbox", "--renderer-process-limit=1"];
    const browser = await chromium.launch({ executablePath, args });
    return new Screen(browser, await browser.newPage());
  }

  /** Writes the HTML to a new file and opens it. */
  async open(html: string, look: Look = {}): Promise<Opened> {
    const path = join(this.folder, `${this.pages++}.html`);
    writeFileSync(path, html);
    return await this.visit(pathToFileURL(path).href, look);
  }

  async visit(address: string, { width = 1440, height = 900, scheme = "light", at = "" }: Look = {}): Promise<Opened> {
    const { page } = this;
    // Navigating to a URL that differs only in its fragment would not reload the page.
    await page.goto("about:blank");
    await page.mouse.move(0, 0);
    for (const event of ["request", "console", "pageerror"]) page.removeAllListeners(event);
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme: scheme });
    const requests: string[] = [];
    const complaints: string[] = [];
    page.on("request", (request) => requests.push(request.url()));
    page.on("console", (message) => complaints.push(message.text()));
    page.on("pageerror", (error) => complaints.push(error.message));
    await page.goto(`${address}${at}`);
    return { page, requests, complaints };
  }

  async close(): Promise<void> {
    await this.browser.close();
    rmSync(this.folder, { recursive: true, force: true });
  }
}
