import assert from "node:assert/strict";
import { CLUSTER, incident, leader, replicas, settle, declareMode } from "./cluster.ts";
import { crashPrimary } from "./faults.ts";
import { button, card, inspect, MARKUP, open, page, type Steps } from "./page.ts";

/** Those at the time of the crash. */
let standbys: string[];

const settings = () => page.getByLabel("Settings, separated by commas");
const openIncident = async () => open(`${CLUSTER}/incidents/${(await incident("failed-over")).id}`);

async function evaluate(text: string) {
  await settings().fill(text);
  await page.keyboard.press("Enter");
}

export const steps: Steps = {
  async "an example is answered, and the answer names its settings"() {
    await declareMode("async");
    standbys = await replicas();
    await crashPrimary();
    await settle();
    const promoted = await leader();
    await openIncident();
    await button(`${promoted}.nofailover=true`).click();
    // The other standby is promoted, or waited for if it had not reported yet.
    await card("What if").getByText(`instead of "promote ${promoted}"`).waitFor();
    assert.equal(await settings().inputValue(), `${promoted}.nofailover=true`);
    await settings().fill("pg_rto=60");
    await card("What if").getByText(`With ${promoted}.nofailover=true:`).waitFor();
  },

  async "the field keeps the focus after an answer, and markup in it stays text"() {
    await openIncident();
    await evaluate(`${MARKUP}=1`);
    await page.getByRole("alert").getByText("<img src=x").waitFor();
    await evaluate("pg_rto=30");
    await card("What if").getByText("Every decision would have been the same.").waitFor();
    assert.ok(await settings().evaluate((field) => field === document.activeElement));
  },

  async "with all standbys tagged nofailover, the primary is restarted"() {
    await openIncident();
    await evaluate(standbys.map((standby) => `${standby}.nofailover=true`).join(","));
    const summary = card("What if").getByText('instead of "promote');
    assert.match(await summary.innerText(), /^No standby could have been promoted.*"restart the primary in place"/);
    assert.doesNotMatch(await card("What if").innerText(), /waiting for the standbys/);
    await inspect("what-if");
  },
};
