// A failover in quorum mode, and its history.
import assert from "node:assert/strict";
import { CLUSTER, event, incident, leader, replicas, settle } from "./cluster.ts";
import { crashPrimary } from "./faults.ts";
import { button, card, drawn, healthy, inspect, link, open, page, type Steps } from "./page.ts";

/** The primary that crashes. */
let old: string;

export const steps: Steps = {
  async "quorum mode shows the synchronous standbys, and what the primary waits for"() {
    await open();
    for (const replica of await replicas()) await drawn(replica, "sync standby, streaming");
    await card("Instances")
      .getByRole("row", { name: `${await leader()} primary, waits for any 1 running` })
      .waitFor();
  },

  async "the page follows a failover"() {
    old = await leader();
    await open();
    await drawn(old, "primary, running");
    await page.evaluate((first) => {
      new MutationObserver((_, observer) => {
        if ((document.querySelector(".is-primary .name")?.textContent ?? first) === first) return;
        document.body.dataset.followedAt = String(Date.now());
        observer.disconnect();
      }).observe(document.body, { subtree: true, attributes: true });
    }, old);
    await crashPrimary();
    const followedAt = Number(await page.locator("body[data-followed-at]").getAttribute("data-followed-at"));
    await drawn(await leader(), "primary, running");
    const { at } = await event("failover-completed");
    console.log(`the new primary was drawn ${followedAt - Date.parse(at)} ms after failover-completed`);
    await healthy();
    await settle();
    await inspect("cluster");
  },

  async "the slider redraws the topology as it was"() {
    const promoted = await leader();
    await open();
    await link("History").click();
    await drawn(promoted, "primary, running");
    await page.getByRole("slider").fill(String((await event("failover-started")).sequence));
    await page.getByRole("img", { name: new RegExp(`${promoted}: [a-z ]+, being promoted`) }).waitFor();
    await inspect("history");
    await page.getByRole("slider").fill(String((await event("failover-completed")).sequence));
    await page.getByRole("img", { name: new RegExp(`${old}: [a-z ]+, lost`) }).waitFor();
    await page.getByRole("slider").fill(String((await event("leader-suspected")).sequence));
    await drawn(old, "primary, suspected");
    await page.getByRole("slider").press("ArrowLeft");
    await drawn(old, "primary, running");
    await page.reload();
    await drawn(old, "primary, running");
    await page.getByLabel("Time (UTC)").fill("2001-01-01T00:00");
    await button("Go").click();
    await page.getByText("The cluster did not exist yet.").waitFor();
  },

  async "the incident shows its phases, the detached standbys, the candidates, and that nothing was lost"() {
    const { id } = await incident("failed-over");
    await open(`${CLUSTER}/history`);
    await card("Incidents").locator(`a[href$="/incidents/${id}"]`).click();
    await card("Phases").getByText("promote", { exact: true }).waitFor();
    await card("Trigger and decisions").getByText("Detach the synchronous standbys").waitFor();
    await page.getByRole("row", { name: `${await leader()} chosen` }).waitFor();
    assert.match(await card(`Incident ${id}`).innerText(), /Data loss \(pg_rpo 0 B\)\s+within pg_rpo\s+none/);
    await inspect("incident");
  },
};
