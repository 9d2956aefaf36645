// The few actions that a test needs in order to run in Chromium or, with SYNOD_BROWSER=firefox, in Firefox.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect } from "vitest";
import { executablePath, Screen } from "./browser.ts";

export interface Tab {
  visit(address: string): Promise<unknown>;
  /** Evaluates an expression whose value is a string, a number or a boolean. */
  evaluate(expression: string): Promise<unknown>;
  /** Clicks the first element that matches a selector and contains a text, once there is one. */
  click(selector: string, text?: string): Promise<void>;
  fill(selector: string, text: string): Promise<void>;
  close(): Promise<void>;
}

const usesFirefox = process.env.SYNOD_BROWSER === "firefox";

export const hasBrowser = usesFirefox || executablePath !== undefined;
export const openTab = usesFirefox ? openFirefox : openChromium;

async function openChromium(): Promise<Tab> {
  const screen = await Screen.start();
  const { page } = await screen.visit("about:blank");
  return {
    visit: (address) => screen.visit(address),
    evaluate: (expression) => page.evaluate(expression),
    click: (selector, hasText = "") => page.locator(selector, { hasText }).first().click(),
    fill: (selector, text) => page.locator(selector).fill(text),
    close: () => screen.close(),
  };
}

/** The fields of the WebDriver BiDi responses that are read here. */
interface BidiResult {
  readonly context?: string;
  readonly result?: { readonly value?: unknown };
  readonly exceptionDetails?: { readonly text: string };
}

/** Speaks WebDriver BiDi directly, because Playwright needs a command that Firefox ESR lacks. */
async function openFirefox(): Promise<Tab> {
  const profile = mkdtempSync(join(tmpdir(), "synod-firefox-"));
  const args = ["--headless", "--profile", profile, "--remote-debugging-port", "0"];
  const firefox = spawn("firefox-esr", args, { stdio: ["ignore", "ignore", "pipe"] });
  const address = await new Promise<string>((resolve, reject) => {
    firefox.on("error", reject);
    createInterface(firefox.stderr).on("line", (line) => line.includes("ws://") && resolve(line.replace(/.* /, "")));
  });
  const socket = new WebSocket(`${address}/session`);
  await once(socket, "open");
  const pending: PromiseWithResolvers<BidiResult>[] = [];
  socket.addEventListener("message", ({ data }) => {
    const { id, result, message } = JSON.parse(data);
    if (result === undefined) pending[id]?.reject(new Error(message));
    else pending[id]?.resolve(result);
  });
  const send = (method: string, params: object) => {
    const response = Promise.withResolvers<BidiResult>();
    socket.send(JSON.stringify({ id: pending.push(response) - 1, method, params }));
    return response.promise;
  };
  await send("session.new", { capabilities: {} });
  const { context } = await send("browsingContext.create", { type: "tab" });
  const evaluate = async (expression: string) => {
    const response = await send("script.evaluate", { expression, target: { context }, awaitPromise: true });
    if (response.exceptionDetails !== undefined) throw new Error(response.exceptionDetails.text);
    return response.result?.value;
  };
  /** Runs statements on `element`, and repeats them until there is one. */
  const actOn = async (selector: string, text: string, statements: string) => {
    const all = `[...document.querySelectorAll(${JSON.stringify(selector)})]`;
    const find = `${all}.find((each) => each.textContent.includes(${JSON.stringify(text)}))`;
    await expect.poll(() => evaluate(`{ const element = ${find}; ${statements}; true }`)).toBe(true);
  };
  return {
    async visit(address) {
      for (const url of ["about:blank", address])
        await send("browsingContext.navigate", { context, url, wait: "complete" });
    },
    evaluate,
    click: (selector, text = "") => actOn(selector, text, "element.click()"),
    fill: (selector, text) =>
      actOn(selector, "", `element.value = ${JSON.stringify(text)}; element.dispatchEvent(new Event("input"))`),
    async close() {
      firefox.kill();
      await once(firefox, "exit");
      rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}
