// Pages of Synod in a real browser: Chromium, where the machine has one.
import { accessSync, constants, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { pathToFileURL } from "node:url";
import { type Browser, chromium, type Page } from "playwright-core";

const NAMES = ["chromium", "chromium-browser", "google-chrome"];

/** Where Chromium is; nothing where there is none. */
export const executablePath = (process.env.PATH ?? "")
  .split(delimiter)
  .flatMap((folder) => NAMES.map((name) => join(folder, name)))
  .find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });

const axe = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Returns the accessibility rules that a page breaks, and where. */
export async function foundByAxe(page: Page): Promise<readonly (readonly string[])[]> {
  await page.evaluate(axe);
  const { violations } = await page.evaluate<{ violations: { id: string; nodes: { html: string }[] }[] }>("axe.run()");
  return violations.map(({ id, nodes }) => [id, ...nodes.map(({ html }) => html)]);
}

/**
 * A clock that goes while a page is at work, in milliseconds: other programs take their share of the machine, and so of
 * the time that passes.
 */
export async function workOf(page: Page): Promise<() => Promise<number>> {
  const browser = await page.context().newCDPSession(page);
  await browser.send("Performance.enable", { timeDomain: "threadTicks" });
  return async () => {
    const { metrics } = await browser.send("Performance.getMetrics");
    return 1000 * (metrics.find(({ name }) => name === "TaskDuration")?.value ?? Number.NaN);
  };
}

/** What stands on a page, and what it says of its parts to those who point at them or hear them read. */
export async function textOn(page: Page): Promise<string> {
  return await page.evaluate<string>(`[
    document.body.innerText,
    ...[...document.querySelectorAll("[title], [aria-label]")].map((each) => each.title + each.ariaLabel),
  ].join("\\n")`);
}

/** Invisible characters, which may turn a line around. */
export const HIDDEN = /\p{Cf}|(?![\n\t])\p{Cc}/u;

export interface Look {
  readonly width?: number;
  readonly height?: number;
  readonly scheme?: "light" | "dark";
  /** What stands behind the # of the address. */
  readonly at?: string;
}

/** A page that is open, and what it has asked for or complained about. */
export interface Opened {
  readonly page: Page;
  readonly requests: readonly string[];
  readonly complaints: readonly string[];
}

export class Screen {
  private readonly folder = mkdtempSync(join(tmpdir(), "synod-page-"));
  private readonly browser: Browser;
  /** All pages are shown in one tab, each in the place of the last: to open another takes longer than most tests. */
  private readonly page: Page;
  private pages = 0;

  private constructor(browser: Browser, page: Page) {
    this.browser = browser;
    this.page = page;
  }

  static async start(): Promise<Screen> {
    if (executablePath === undefined) throw new Error("there is no Chromium here");
    const args = ["--no-sandbox", "--renderer-process-limit=1"];
    const browser = await chromium.launch({ executablePath, args });
    return new Screen(browser, await browser.newPage());
  }

  /** Shows the text of a page as a file of its own. */
  async open(html: string, look: Look = {}): Promise<Opened> {
    const path = join(this.folder, `${this.pages++}.html`);
    writeFileSync(path, html);
    return await this.visit(pathToFileURL(path).href, look);
  }

  async visit(address: string, { width = 1440, height = 900, scheme = "light", at = "" }: Look = {}): Promise<Opened> {
    const { page } = this;
    // An address that differs only behind the # would not be loaded anew.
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
