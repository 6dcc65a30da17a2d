// Dialogs that the cluster overtakes.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Answer } from "../../main/web/api/types.ts";
import { CLUSTER, cluster, replicas, settle, switchOverTo, until } from "./cluster.ts";
import { api } from "./demo.ts";
import { stallCheckpoints } from "./faults.ts";
import { button, caughtUp, confirm, dialog, inspect, link, open, page, send, type Steps } from "./page.ts";

/** Sends a pause from the dialog, and lets a pause and a resume of another operator reach the server before it. */
async function overtakePause(meanwhile: () => Promise<void>) {
  let release = () => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route(`**/${CLUSTER}/pause`, (route) => released.then(() => route.continue()));
  await button("Pause").click();
  await send("pause");
  await button("Sending…").waitFor();
  await meanwhile();
  await api<Answer>(`${CLUSTER}/pause`, {});
  await api<Answer>(`${CLUSTER}/resume`, {});
  release();
}

async function promoteBehindTheDialog(candidate: string) {
  await switchOverTo(candidate);
  await refreshAfterPromotion(candidate);
}

async function refreshAfterPromotion(candidate: string) {
  await caughtUp();
  await button("Refresh preview").click();
  await dialog().getByText(`${candidate} is no longer a replica. Choose another, or cancel.`).waitFor();
  await dialog().getByText(`The primary is now ${candidate}.`).waitFor();
  assert.equal(await page.getByLabel("Replica to promote").inputValue(), candidate);
  assert.equal(await dialog().getByRole("row", { name: "chosen" }).count(), 0);
  assert.ok(await button("Confirm switchover").isDisabled());
}

export const steps: Steps = {
  async "a preview that the cluster has outdated cannot be confirmed"() {
    await open();
    await button("Pause").click();
    await api(`${CLUSTER}/pause`, {});
    await page.getByText("The cluster has new events since this preview.").waitFor();
    assert.ok(await button("Confirm pause").isDisabled());
    await page.keyboard.press("Escape");
    await button("Resume").click();
    await confirm("resume");
    assert.equal((await cluster()).paused, false);
  },

  async "a command that arrives too late is explained, until the preview is refreshed"() {
    await open();
    await overtakePause(async () => {});
    const refusal = dialog().getByRole("alert");
    assert.equal(await refusal.innerText(), "Not started: the cluster has had new events since the preview.");
    await caughtUp();
    await button("Refresh preview").click();
    await refusal.waitFor({ state: "detached" });
    await button("Confirm pause").click({ trial: true });
  },

  async "a refusal after the dialog was closed is shown on the page"() {
    await open();
    await overtakePause(async () => {
      await button("Close").click();
      await dialog().waitFor({ state: "detached" });
    });
    await page.getByRole("alert").getByText("Pause pg-demo. Not started").waitFor();
    assert.equal((await cluster()).paused, false);
  },

  async "a command whose cluster is gone after the dialog was closed is reported, and no longer followed"() {
    await open();
    let release = () => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    await page.route(`**/${CLUSTER}/pause`, (route) => released.then(() => route.continue()));
    await button("Pause").click();
    await send("pause");
    await button("Close").click();
    await link("Fleet").click();
    await button("Pause").waitFor({ state: "detached" });
    let requests = 0;
    await page.route(`**/v1/${CLUSTER}`, (route) => {
      requests++;
      return route.fulfill({ status: 404, json: { detail: "no cluster pg-demo" } });
    });
    release();
    await until("the pause", async () => (await cluster()).paused);
    await api<Answer>(`${CLUSTER}/resume`, {});
    await page.getByRole("alert").getByText("Pause pg-demo. Its outcome cannot be read: no cluster pg-demo").waitFor();
    const reported = requests;
    await sleep(5000);
    assert.equal(requests, reported);
  },

  async "a refresh does not replace a chosen replica that has become the primary"() {
    const [candidate, other] = await replicas();
    await open();
    await button("Switchover").click();
    await page.getByLabel("Replica to promote").selectOption(candidate);
    await promoteBehindTheDialog(candidate);
    await inspect("overtaken");
    await page.getByLabel("Replica to promote").selectOption(other);
    await dialog()
      .getByRole("row", { name: `${other} chosen` })
      .waitFor();
  },

  async "nor one that the preview had chosen"() {
    await open();
    await button("Switchover").click();
    await promoteBehindTheDialog(
      await dialog().getByRole("row", { name: "chosen" }).getByRole("rowheader").innerText(),
    );
  },

  async "nor after a refresh during the other switchover"() {
    await open();
    await button("Switchover").click();
    const chosen = dialog().getByRole("row", { name: "chosen" });
    const candidate = await chosen.getByRole("rowheader").innerText();
    const resumeCheckpoints = await stallCheckpoints();
    try {
      await api<Answer>(`${CLUSTER}/switchover`, { candidate });
      await button("Refresh preview").click();
      await chosen.waitFor({ state: "detached" });
    } finally {
      resumeCheckpoints();
    }
    await until("the switchover", async () => (await cluster()).leader === candidate);
    await settle();
    await refreshAfterPromotion(candidate);
  },
};
