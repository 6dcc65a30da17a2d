// `inspect` checks every view at 390 px. These tests add that the figures are named there, and that the check can fail.
import assert from "node:assert/strict";
import type { Locator } from "playwright-core";
import { CLUSTER, replicas } from "./cluster.ts";
import { unreadableTexts } from "./layout.ts";
import { button, card, dialog, link, open, page, PHONE, type Steps } from "./page.ts";

/** The names above the cells of the first row. */
async function labels(within: Locator): Promise<string> {
  const row = within.locator("tbody tr").first();
  await row.waitFor();
  const contents = await row
    .locator("td")
    .evaluateAll((cells) => cells.map((cell) => getComputedStyle(cell, "::before").content));
  assert.deepEqual(await page.evaluate(unreadableTexts), []);
  return contents.map((content) => /^"(.*?)"/.exec(content)?.[1]).join(", ");
}

export const steps: Steps = {
  async "lag, risk, outage and the candidates' reasons are on the screen, each under its name"() {
    await open("", { viewport: PHONE });
    assert.equal(await labels(page.getByRole("main")), "Health, Primary, Replicas, Lag, Risk, Details");
    await link("pg-demo").click();
    assert.equal(await labels(card("Instances")), "Role, State, Address, Timeline, Lag, Notes, Actions");
    await button("Switchover").click();
    assert.equal(await labels(dialog()), "Verdict, LSN, Lag, Reason");
    await button("Cancel").click();
    await link("History").click();
    assert.equal(await labels(card("Incidents")), "Kind, Outcome, Outage, Summary");
  },

  async "the check finds text that is off the screen, tiny or squeezed"() {
    await open(CLUSTER, { viewport: PHONE });
    const cell = card("Instances").getByRole("rowheader", { name: (await replicas())[0] });
    for (const [style, finding] of [
      ["translate: 400px", /^off the screen: pg-demo/m],
      ["font-size: 8px", /^8.0 px high: pg-demo/m],
      ["max-width: 2ch", /^squeezed into \d+ lines: pg-demo/m],
    ] as const) {
      await cell.evaluate((element, text) => (element.style.cssText = text), style);
      assert.match((await page.evaluate(unreadableTexts)).join("\n"), finding);
    }
  },
};
