// How a switchover is drawn, and one that is aborted.
import assert from "node:assert/strict";
import { CLUSTER, cluster, event, events, incident, leader, settle, until } from "./cluster.ts";
import { api } from "./demo.ts";
import { stallCheckpoints } from "./faults.ts";
import { button, card, dialog, drawn, inspect, link, open, page, send, type Steps } from "./page.ts";

export const steps: Steps = {
  async "after a clean switchover the old primary is drawn as demoted"() {
    const { id, old_primary: old } = await incident("switched-over");
    await open(`${CLUSTER}/history?at=${(await event("switchover-completed")).sequence}`);
    await card("Incidents").locator(`a[href$="/incidents/${id}"]`).waitFor();
    await page.getByRole("img", { name: new RegExp(`${old}: [a-z ]+, demoted, rejoining`) }).waitFor();
    await inspect("demoted");
  },

  async "one that fails after its dialog was closed is reported, also on another page"() {
    const resumeCheckpoints = await stallCheckpoints();
    try {
      await open();
      await button("Switchover").click();
      await send("switchover");
      await dialog().getByText("In progress.").waitFor();
      await button("Close").click();
      await link("Fleet").click();
      await api(`${CLUSTER}/abort`, { operation: "switchover" });
    } finally {
      resumeCheckpoints();
    }
    const notice = page.getByRole("alert").filter({ hasText: "Switchover pg-demo. Failed:" });
    await notice.getByText((await event("switchover-abandoned")).text).waitFor();
    await inspect("failed-command");
    await button("Dismiss").click();
    await notice.waitFor({ state: "detached" });
  },

  async "an aborted switchover is not drawn as a failover"() {
    const primary = await leader();
    const aborted = await event("switchover-abandoned");
    const confirmed = await until("the primary's new epoch", async () =>
      (await events("failover-started")).find(({ sequence }) => sequence > aborted.sequence),
    );
    await settle();
    await open(`${CLUSTER}/history?at=${confirmed.sequence}`);
    await drawn(primary, "primary, taking a new epoch");
    const { id } = await incident("aborted");
    const row = card("Incidents")
      .getByRole("row")
      .filter({ has: page.locator(`a[href$="/incidents/${id}"]`) });
    assert.doesNotMatch(await row.innerText(), /fail/);

    // The new epoch takes milliseconds, so the live page is given the operation for longer.
    const operations = [{ id: confirmed.operation, kind: "failover", instance: primary, startedAt: confirmed.at }];
    const json = { ...(await cluster()), operations };
    await page.route(`**/v1/${CLUSTER}`, (route) => route.fulfill({ json }));
    await page.getByRole("status").getByText("confirming the primary").waitFor();
    await page.getByText(`new epoch for the primary (${primary})`).waitFor();
  },
};
