// What every subject needs to drive the console.
import axe from "axe-core";
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { type Browser, chromium, type Page } from "playwright-core";
import { CLUSTER, cluster, TIMEOUT_MS } from "./cluster.ts";
import { demo } from "./demo.ts";
import { unreadableTexts } from "./layout.ts";

/** A subject's tests by name. They run in order; each opens its own pages, and the last leaves the cluster able to settle. */
export type Steps = Record<string, () => Promise<void>>;

export const MARKUP = `<img src=x onerror="document.title='injected'"><b>bold</b>`;
export const DESKTOP = { width: 1360, height: 900 };
export const PHONE = { width: 390, height: 844 };

/** Uncaught exceptions, violations of the Content-Security-Policy, and requests that must not be made. Any of them fails the test. */
export const problems: string[] = [];

let browser: Browser;

/** The page that was opened last. */
export let page: Page;

export async function startBrowser(): Promise<Browser> {
  browser = await chromium.launch({
    executablePath: execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim(),
    args: ["--disable-gpu", "--disable-quic"],
  });
  return browser;
}

interface Options {
  viewport?: { width: number; height: number };
  signedIn?: boolean;
  /** Runs before the console is loaded, to intercept requests. */
  prepare?: (opened: Page) => Promise<unknown>;
}

/** Opens `#/fragment`, by default the demo's cluster, as the demo's admin. */
export async function open(fragment = CLUSTER, { viewport = DESKTOP, signedIn = true, prepare }: Options = {}) {
  page = await browser.newPage({ viewport, reducedMotion: "reduce" });
  page.setDefaultTimeout(TIMEOUT_MS);
  page.on("pageerror", (error) => problems.push(error.message));
  page.on("console", (message) => /Content.Security|Trusted/.test(message.text()) && problems.push(message.text()));
  page.on("request", (request) => {
    const url = request.url();
    if (new URL(url).origin !== new URL(demo.url).origin || url.includes("mtr_")) problems.push(`requested ${url}`);
  });
  await prepare?.(page);
  await page.goto(`${demo.url}#/${fragment}`);
  if (signedIn) await signIn(demo.token);
}

export async function signIn(token: string) {
  await page.getByLabel("API token").fill(token);
  await page.keyboard.press("Enter");
}

export async function closePages() {
  for (const context of browser.contexts()) await context.close();
  problems.length = 0;
}

export async function saveScreens(name: string) {
  for (const [index, shown] of browser
    .contexts()
    .flatMap((context) => context.pages())
    .entries()) {
    await shown.screenshot({ path: `target/screenshots/${name}-${index + 1}.png`, fullPage: true });
  }
}

async function check(name: string) {
  await page.screenshot({ path: `target/screenshots/${name}.png`, fullPage: true });
  const { violations } = await page.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
  const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
  assert.deepEqual(
    serious.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${name}: ${id}: ${html}`)),
    [],
  );
}

/** Runs axe on the page in both themes and at 390 px, where all text must be readable too, and saves a screenshot of each. */
export async function inspect(name: string) {
  await page.getByText("Loading…").first().waitFor({ state: "detached" });
  await page.evaluate(axe.source);
  for (const theme of ["dark", "light"] as const) {
    await page.emulateMedia({ colorScheme: theme });
    await page.locator(`html[data-theme=${theme}]`).waitFor();
    await check(`${name}-${theme}`);
  }
  const before = page.viewportSize() ?? DESKTOP;
  await page.setViewportSize(PHONE);
  await check(`${name}-phone`);
  assert.deepEqual(await page.evaluate(unreadableTexts), []);
  await page.setViewportSize(before);
}

export const button = (name: string) => page.getByRole("button", { name, exact: true });
export const link = (name: string) => page.getByRole("link", { name, exact: true });
export const card = (name: string) => page.getByRole("region", { name });
export const dialog = () => page.getByRole("dialog");
export const drawn = (instance: string, as: string) => page.getByRole("img", { name: `${instance}: ${as}` }).waitFor();
export const healthy = () => page.getByRole("status").getByText("healthy", { exact: true }).waitFor();

/** Waits until the overview, also behind a dialog, has the cluster's last event. */
export async function caughtUp() {
  const { sequence } = await cluster();
  await page.locator(".card .events").getByText(`#${sequence}`, { exact: true }).waitFor();
}

/** Confirms the open dialog. The previous operation may have added events since it was opened. */
export async function send(action: string) {
  if (await button("Refresh preview").isVisible()) await button("Refresh preview").click();
  await button(`Confirm ${action}`).click();
}

export const completed = () => dialog().getByText("Completed.", { exact: true }).waitFor();

/** Confirms the open dialog, waits for the operation's end, and closes the dialog. */
export async function confirm(action: string) {
  await send(action);
  await completed();
  await button("Close").click();
}

/** Notes the text of the page behind the dialog in the very moment when the dialog first says "Completed." */
export async function watchCompletion(): Promise<() => Promise<string>> {
  await page.evaluate(() => {
    new MutationObserver((_, observer) => {
      if (document.querySelector("dialog [role=status]")?.textContent !== "Completed.") return;
      document.body.dataset.atCompletion = [...document.querySelectorAll("tbody tr")]
        .map((row) => [...row.children].map((cell) => cell.textContent).join(" | "))
        .join("\n");
      observer.disconnect();
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
  });
  return async () => (await page.locator("body[data-at-completion]").getAttribute("data-at-completion")) ?? "";
}

/** Answers requests for `path` below /v1/ as an orchestrator whose journal is down. */
export const failRequests = (on: Page, path: string) =>
  on.route(`**/v1/${path}`, (route) => route.fulfill({ status: 503, json: { detail: "the journal is unavailable" } }));
