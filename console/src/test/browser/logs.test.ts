import assert from "node:assert/strict";
import type { Token } from "../../main/web/api/types.ts";
import { CLUSTER, leader, query, replicas } from "./cluster.ts";
import { api } from "./demo.ts";
import { button, card, failRequests, inspect, link, MARKUP, open, page, signIn, type Steps } from "./page.ts";

const LOGS = `${CLUSTER}/logs`;

const entries = () => card("Log entries").getByRole("listitem");
const field = (name: string) => page.getByRole("search").locator(`[name=${name}]`);

/** Makes the primary log `text` followed by each number up to `times`. The statement itself does not match "text N". */
const log = (text: string, times = 1) =>
  query(`DO $do$ BEGIN FOR n IN 1..${times} LOOP RAISE LOG '% %', $$${text}$$, n; END LOOP; END $do$`);

async function search(name: string, value: string) {
  await field(name).fill(value);
  await page.keyboard.press("Enter");
}

export const steps: Steps = {
  async "the filters find an entry, and its markup stays text"() {
    await log(`${MARKUP} \u202E needle`);
    await open();
    await link("Logs").click();
    await entries().first().waitFor();
    await field("source").selectOption("agent");
    await entries().getByText("postgres", { exact: true }).first().waitFor({ state: "detached" });
    await entries().getByText("agent", { exact: true }).first().waitFor();
    await field("source").selectOption("");
    await field("since").fill("10m");
    await search("grep", "needle \\d");
    await entries().getByText(`${MARKUP} <U+202E> needle 1`).waitFor();
    assert.match((await entries().allInnerTexts()).join(), new RegExp(`${await leader()}\\s+postgres`));
    assert.equal(await entries().count(), 1);
    assert.equal(await page.locator("main :is(img, b)").count(), 0);
    await inspect("logs-search");

    await page.reload();
    await entries().getByText("needle 1").waitFor();
    assert.equal(await field("grep").inputValue(), "needle \\d");
    await field("instance").selectOption((await replicas())[0]);
    await page.getByText("No entry that was read matches.").waitFor();
    await field("instance").selectOption("");
    await entries().waitFor();
    await search("since", "2999-01-01");
    await page.getByText("No entry that was read matches.").waitFor();
    await search("grep", "(");
    await page.getByRole("alert").getByText("invalid regular expression").waitFor();
  },

  async "the logs of all members are readable together"() {
    await open(LOGS);
    await entries().first().waitFor();
    const times = await entries()
      .locator("time")
      .evaluateAll((all) => all.map((time) => Date.parse(time.getAttribute("datetime") ?? "")));
    assert.deepEqual(
      times,
      [...times].sort((a, b) => b - a),
    );
    assert.ok(new Set(await entries().locator("strong").allInnerTexts()).size > 1);
    await inspect("logs");
  },

  async "following adds each entry once, also after a failure, and keeps 1000"() {
    await open(`${LOGS}?grep=${encodeURIComponent("(early|late|flood) \\d")}`);
    await page.getByText("No entry that was read matches.").waitFor();
    await button("Follow").click();
    await log("early");
    await entries().getByText("early 1").waitFor();

    await failRequests(page, `${LOGS}?*`);
    await page.getByText("Newer entries are missing: the journal is unavailable.").waitFor();
    await log("late");
    await page.unrouteAll();
    await entries().getByText("late 1").waitFor();
    assert.equal(await entries().count(), 2);
    assert.equal(await page.getByRole("alert").count(), 0);

    await log("flood", 1200);
    await page.getByText("The page keeps the newest 1000 entries, and has dropped 202.").waitFor();
    assert.equal(await entries().count(), 1000);
    assert.match(await entries().first().innerText(), /flood 1200/);
    await button("Show older entries").click();
    await entries()
      .getByText(/flood 200\b/)
      .waitFor();
    assert.equal(await entries().count(), 200);
    await button("Back to the newest").click();
    await entries().getByText("flood 1200").waitFor();
  },

  async "a member whose logs cannot be read is named"() {
    const [instance] = await replicas();
    const notes = [{ instance, kind: "unreachable", message: "cannot read its logs: timed out" }];
    const json = { ...(await api<object>(LOGS)), notes };
    await open(LOGS, { prepare: (on) => on.route(`**/v1/${LOGS}?*`, (route) => route.fulfill({ json })) });
    await page.getByText(`${instance}: cannot read its logs: timed out`).waitFor();
  },

  async "a viewer is told that logs are for an admin"() {
    const { token } = await api<Required<Token>>("tokens", { name: "logs-viewer", role: "viewer" });
    await open(LOGS, { signedIn: false });
    await signIn(token);
    await page.getByText("Logs are shown only to an admin").waitFor();
    assert.equal(await page.getByRole("search").count(), 0);
  },
};
