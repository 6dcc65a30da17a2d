// The console in Chromium against a real cluster. The tests run in order and build on each other's history.
import axe from "axe-core";
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { type Browser, chromium, type Page } from "playwright-core";
import type { Cluster, HistoryLine, State, Token } from "../../main/web/api/types";
import { type Demo, startDemo } from "./demo";

const MARKUP = `<img src=x onerror="document.title='injected'"><b>bold</b>`;
const CLUSTER = "clusters/pg-demo";
const TIMEOUT_MS = 90_000;

let demo: Demo;
let browser: Browser;
let page: Page;
/** The primary when the demo is ready. The demo has switched over by then. */
let first: string;
/** Uncaught exceptions, violations of the Content-Security-Policy, and requests that must not be made. */
const problems: string[] = [];

async function open(fragment: string, signedIn = true): Promise<Page> {
  const opened = await browser.newPage({ viewport: { width: 1360, height: 900 }, reducedMotion: "reduce" });
  opened.setDefaultTimeout(TIMEOUT_MS);
  opened.on("pageerror", (error) => problems.push(error.message));
  opened.on("console", (message) => /Content.Security|Trusted/.test(message.text()) && problems.push(message.text()));
  opened.on("request", (request) => {
    const url = request.url();
    if (new URL(url).origin !== new URL(demo.url).origin || url.includes("mtr_")) problems.push(`requested ${url}`);
  });
  await opened.goto(`${demo.url}#/${fragment}`);
  if (signedIn) await signIn(opened, demo.token);
  return opened;
}

/** Runs axe on the page in both themes, and saves a screenshot of each. */
async function inspect(name: string, on = page) {
  await on.getByText("Loading…").first().waitFor({ state: "detached" });
  await on.evaluate(axe.source);
  for (const theme of ["dark", "light"] as const) {
    await on.emulateMedia({ colorScheme: theme });
    await on.locator(`html[data-theme=${theme}]`).waitFor();
    await on.screenshot({ path: `target/screenshots/${name}-${theme}.png`, fullPage: true });
    const { violations } = await on.evaluate<axe.AxeResults>("axe.run({ resultTypes: ['violations'] })");
    const serious = violations.filter(({ impact }) => impact === "serious" || impact === "critical");
    assert.deepEqual(
      serious.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${name}, ${theme}: ${id}: ${html}`)),
      [],
    );
  }
}

const button = (name: string, on = page) => on.getByRole("button", { name, exact: true });
const link = (name: string) => page.getByRole("link", { name, exact: true });
const drawn = (instance: string, as: string) => page.getByRole("img", { name: `${instance}: ${as}` }).waitFor();
const healthy = () => page.getByRole("status").getByText("healthy").waitFor();
const leader = async () => (await demo.api<Cluster>(CLUSTER)).leader ?? "";

const events = async (...types: string[]) =>
  (await demo.api<HistoryLine[]>(`${CLUSTER}/history`)).filter((line) => types.includes(line.type));

/** The last one of that type. */
async function event(type: string): Promise<HistoryLine> {
  const found = (await events(type)).at(-1);
  assert.ok(found, `no event ${type}`);
  return found;
}

/** A primary that dies with WAL which no standby has is rightly restarted in place, and has to be killed again. */
async function provokeFailover() {
  const deadline = Date.now() + 2 * TIMEOUT_MS;
  while ((await events("failover-started")).length === 0) {
    const recoveries = (await events("leader-recovered")).length;
    await healthy();
    await demo.killFirstPrimary();
    while ((await events("failover-started", "leader-recovered")).length === recoveries) {
      assert.ok(Date.now() < deadline, "the primary was not replaced");
      await sleep(100);
    }
  }
}

/** Confirms the open dialog, waits for the operation's end, and closes the dialog. */
async function confirm(action: string, screenshot?: string) {
  // The previous operation may have added events since the dialog was opened.
  if (await button("Refresh preview").isVisible()) await button("Refresh preview").click();
  await button(`Confirm ${action}`).click();
  await page.getByRole("dialog").getByText("Completed.", { exact: true }).waitFor();
  if (screenshot) await inspect(screenshot);
  await button("Close").click();
}

async function signIn(on: Page, token: string) {
  await on.getByLabel("API token").fill(token);
  await on.keyboard.press("Enter");
}

const steps: Record<string, () => Promise<void>> = {
  async "the fleet is searched and opened with the keyboard"() {
    await page.getByRole("row", { name: `pg-demo healthy ${first} 2 of 2 streaming` }).waitFor();
    await inspect("fleet");
    await page.keyboard.type("/none");
    await page.getByText("No cluster matches.").waitFor();
    await page.getByRole("searchbox").fill("demo-2");
    await page.keyboard.press("Enter");
    await drawn(first, "primary, running");
    await page.getByRole("row", { name: `pg-demo-primary ${first} postgresql:` }).waitFor();
  },

  async "the fleet shows a host under maintenance, and leads to its cluster"() {
    const work = { operation: "op", kind: "host-maintenance", phase: "drained", failure: MARKUP, differs: "lacks" };
    const hosts = [{ host: "10.0.0.7", cluster: "pg-demo", instance: "pg-demo-3", ...work }];
    const fleet = await open("none");
    await fleet.route("**/v1/hosts", (route) => route.fulfill({ json: { hosts } }));
    await fleet.getByRole("link", { name: "Go to the fleet" }).click();
    const card = fleet.getByRole("region", { name: "Hosts" }).filter({ hasText: /0 of 1 done.*drained.*<b>bold/ });
    await card.waitFor();
    await inspect("hosts", fleet);
    await card.getByRole("link", { name: "pg-demo" }).click();
    await button("Switchover", fleet).waitFor();
    await fleet.close();
  },

  async "the page follows a failover"() {
    await page.evaluate((old) => {
      new MutationObserver((_, observer) => {
        if ((document.querySelector(".is-primary .name")?.textContent ?? old) === old) return;
        document.body.dataset.followedAt = String(Date.now());
        observer.disconnect();
      }).observe(document.body, { subtree: true, attributes: true });
    }, first);
    await provokeFailover();
    const followedAt = Number(await page.locator("body[data-followed-at]").getAttribute("data-followed-at"));
    await drawn(await leader(), "primary, running");
    const { at } = await event("failover-completed");
    console.log(`the new primary was drawn ${followedAt - Date.parse(at)} ms after failover-completed`);
    await healthy();
    await inspect("cluster");
  },

  async "the slider redraws the topology as it was"() {
    await link("History").click();
    await drawn(await leader(), "primary, running");
    const started = await event("failover-started");
    await page.getByRole("slider").fill(String(started.sequence));
    await drawn(await leader(), "replica, being promoted");
    await inspect("history");
    await page.getByRole("slider").fill(String((await event("leader-suspected")).sequence));
    await drawn(first, "primary, suspected");
    await page.getByRole("slider").press("ArrowLeft");
    await drawn(first, "primary, running");
    await page.reload();
    await drawn(first, "primary, running");
    await page.getByLabel("Time (UTC)").fill("2001-01-01T00:00");
    await button("Go").click();
    await page.getByText("The cluster did not exist yet.").waitFor();
  },

  async "an incident shows its phases and candidates, and answers what-if"() {
    const promoted = await leader();
    await page
      .getByRole("row", { name: /failed over/ })
      .getByRole("link")
      .click();
    await page.getByRole("region", { name: "Phases" }).getByText("promote", { exact: true }).waitFor();
    await page
      .getByRole("row", { name: `${promoted} chosen` })
      .first()
      .waitFor();
    await page.getByLabel("Settings, separated by commas").fill(`${MARKUP}=1`);
    await page.keyboard.press("Enter");
    await page.getByRole("alert").getByText("<img src=x").waitFor();
    await button(`${promoted}.nofailover=true`).click();
    // The other standby is promoted, or waited for if it had not reported yet.
    await page.getByRole("region", { name: "What if" }).getByText(`instead of "promote ${promoted}"`).waitFor();
    await inspect("incident");
  },

  async "a switchover is previewed, confirmed and followed; its reason stays text"() {
    await link("Overview").click();
    await button("Switchover").click();
    await page.getByLabel("Replica to promote").selectOption(first);
    await page.getByRole("row", { name: `${first} chosen` }).waitFor();
    await page.getByLabel("Reason").fill(MARKUP);
    await inspect("switchover");
    assert.notEqual(await leader(), first);
    await confirm("switchover", "progress");
    await drawn(first, "primary, running");
    await healthy();
    await link("History").click();
    await page
      .getByRole("row", { name: /switched over/ })
      .getByText(MARKUP)
      .waitFor();
    assert.equal(await page.locator("main img, main b").count(), 0);
    await link("Overview").click();
  },

  async "a preview that the cluster has outdated cannot be confirmed"() {
    await button("Pause").click();
    await demo.api(`${CLUSTER}/pause`, {});
    await page.getByText("The cluster has new events since this preview.").waitFor();
    assert.ok(await button("Confirm pause").isDisabled());
    await page.keyboard.press("Escape");
    await button("Resume").click();
    await confirm("resume");
    assert.equal((await demo.api<Cluster>(CLUSTER)).paused, false);
  },

  async "pause, restart and reinit run by button; a refusal is shown"() {
    for (const action of ["Pause", "Resume"]) {
      await button(action).click();
      await confirm(action.toLowerCase());
    }
    const replica = first === "pg-demo-1" ? "pg-demo-2" : "pg-demo-1";
    await button(`Restart ${replica}`).click();
    await confirm("restart");
    await healthy();
    await button(`Reinit ${replica}`).click();
    assert.ok(await button("Confirm reinit").isDisabled());
    await page.getByLabel(`Type ${replica} to confirm`).fill(replica);
    await confirm("reinit");
    await healthy();
    // The demo has no backup repository.
    await button("Backup").click();
    await page
      .getByRole("alert")
      .getByText(/^No plan: .*backup/i)
      .waitFor();
    assert.ok(await button("Confirm backup").isDisabled());
    await button("Cancel").click();
  },

  async "an operation shows its deadline, and is aborted by button"() {
    await demo.api(`${CLUSTER}/schedules/switchover`, { at: "+90min" });
    const card = page.getByRole("region", { name: "Operations" });
    await card.getByText("then it is skipped").waitFor();
    await inspect("operations");
    await button("Abort").click();
    await confirm("abort");
    await card.waitFor({ state: "detached" });
    assert.deepEqual(await demo.api(`${CLUSTER}/schedules`), []);
  },

  async "the backups show the last drill that passed"() {
    await page.getByText("No restore drill has passed yet.").waitFor();
    // The demo has no backup repository.
    const proof = {
      at: "2026-01-02T03:04:05Z",
      age_seconds: 30,
      backup: "20260102-010000F",
      bytes: 1024,
      restore_seconds: 42,
    };
    const risk = await demo.api<object>(`${CLUSTER}/risk`);
    await page.route(`**/${CLUSTER}/risk`, (route) => route.fulfill({ json: { ...risk, last_proof: proof } }));
    await page
      .getByText(/Last passed drill: 2026-01-02 03:04:05 UTC, 30.* ago.*20260102-010000F.*restored in 42/)
      .waitFor();
    await page.unrouteAll();
  },

  async "one of two sites shows the direction, the lag and what stands against a switch"() {
    const replayed = await demo.api<State>(`${CLUSTER}/state`);
    replayed.state.settings.named = { pg_site_peer: "pg-west", pg_site_hosts: "10.20.0.11" };
    const site = { cluster: "pg-demo", peer: "pg-west", role: "writable", generation: 2, streaming: true };
    const checks = { lagBytes: 512, lagSeconds: 1.5, switchAccepted: false, refusals: [MARKUP], problems: [] };
    await page.route(`**/${CLUSTER}/state*`, (route) => route.fulfill({ json: replayed }));
    await page.route(`**/${CLUSTER}/site`, (route) => route.fulfill({ json: { ...site, ...checks } }));
    await page.reload();
    await page.getByText(/pg-demo → pg-west.*streaming.*512 B.*1\.5.*refused.*<b>bold/).waitFor();
    await inspect("two-sites");
    await page.unrouteAll();
  },

  async "a viewer cannot act, and is asked for a token once its own is revoked"() {
    const { token } = await demo.api<Required<Token>>("tokens", { name: "vera", role: "viewer" });
    const viewer = await open(CLUSTER, false);
    await signIn(viewer, `mtr_${MARKUP}`);
    await viewer.getByText("Access denied").waitFor();
    await inspect("sign-in", viewer);
    await signIn(viewer, token);
    await viewer.getByText("vera (viewer)").waitFor();
    for (const name of [/^Switchover/, /^Pause/, /^Backup/, /^Restart/, /^Reinit/]) {
      assert.ok(await viewer.getByRole("button", { name }).first().isDisabled(), name.source);
    }
    const headers = { Authorization: `Bearer ${token}` };
    assert.equal((await fetch(new URL(`../v1/${CLUSTER}/pause`, demo.url), { method: "POST", headers })).status, 403);
    await demo.api("tokens/vera", undefined, "DELETE");
    await viewer.getByText("token vera was revoked").waitFor();
    await viewer.close();
  },

  async "markup in a link stays text"() {
    const other = await open(`clusters/${MARKUP}`);
    await other.getByRole("heading", { name: "Page not found" }).waitFor();
    await other.goto(`${demo.url}#/?q=${encodeURIComponent(MARKUP)}`);
    await other.getByText("No cluster matches.").waitFor();
    assert.equal(await other.getByRole("searchbox").inputValue(), MARKUP);
    assert.equal(await other.locator("main img, main b").count(), 0);
    await other.close();
  },

  // The list is the real cluster's entry 1,000 times, so this measures the page and not the server.
  async "a fleet of 1,000 clusters has trouble first, and markup in its names stays text"() {
    const real = await demo.api<Cluster>(CLUSTER);
    const copy = (name: string): Cluster => JSON.parse(JSON.stringify(real).replaceAll("pg-demo", name));
    const json = Array.from({ length: 997 }, (_, index) => copy(`pg-${index}`));
    json.push({ ...copy("paused"), paused: true }, { ...copy("marked"), name: MARKUP });
    json.push({ ...copy("zulu"), standstill: { code: "", sentence: MARKUP, since: "" } });
    const fleet = await open("none");
    await fleet.route("**/v1/clusters", (route) => route.fulfill({ json }));
    const started = Date.now();
    await fleet.getByRole("link", { name: "Go to the fleet" }).click();
    await fleet.getByText("Page 1 of 10").waitFor();
    console.log(`1,000 clusters were shown after ${Date.now() - started} ms`);
    assert.deepEqual((await fleet.locator("tbody th").allTextContents()).slice(0, 3), ["zulu", "paused", MARKUP]);
    assert.equal(await fleet.locator("main img, main b").count(), 0);
    await fleet.getByRole("searchbox").fill("pg-996");
    await fleet.getByRole("link", { name: "pg-996" }).waitFor();
    await fleet.close();
  },

  async "stale data is marked and disables the actions, until the server answers again"() {
    await page.context().setOffline(true);
    await page.getByRole("alert").getByText("Stale data").waitFor();
    assert.ok(await button("Switchover").isDisabled());
    await inspect("stale");
    await page.context().setOffline(false);
    await healthy();
    assert.ok(await button("Switchover").isEnabled());
    await demo.stop();
    await page.getByRole("alert").getByText("Stale data").waitFor();
  },

  async "no page raised an error, broke its policy or contacted another server"() {
    assert.deepEqual(problems, []);
  },
};

test("the console", async (t) => {
  demo = await startDemo();
  t.after(demo.stop);
  browser = await chromium.launch({
    executablePath: execFileSync("sh", ["-c", "command -v chromium"], { encoding: "utf8" }).trim(),
    args: ["--disable-gpu", "--disable-quic"],
  });
  t.after(() => browser.close());
  first = await leader();
  page = await open("");
  for (const [index, [name, step]] of Object.entries(steps).entries()) {
    await t.test(name, () =>
      step().catch(async (failure: unknown) => {
        await page.screenshot({ path: `target/screenshots/failed-${index + 1}.png`, fullPage: true });
        throw failure;
      }),
    );
  }
});
