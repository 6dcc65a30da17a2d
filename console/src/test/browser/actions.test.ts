// Commands that succeed.
import assert from "node:assert/strict";
import { CLUSTER, cluster, leader, replicas, settle } from "./cluster.ts";
import { api } from "./demo.ts";
import {
  button,
  card,
  caughtUp,
  completed,
  confirm,
  drawn,
  healthy,
  inspect,
  link,
  MARKUP,
  open,
  page,
  send,
  type Steps,
  watchCompletion,
} from "./page.ts";

export const steps: Steps = {
  async "a switchover is previewed, confirmed and followed; its reason stays text"() {
    const [candidate] = await replicas();
    await open();
    await button("Switchover").click();
    await page.getByLabel("Replica to promote").selectOption(candidate);
    await page.getByRole("row", { name: `${candidate} chosen` }).waitFor();
    await page.getByLabel("Reason").fill(MARKUP);
    await inspect("switchover");
    assert.notEqual(await leader(), candidate);
    await send("switchover");
    await completed();
    await inspect("progress");
    await button("Close").click();
    await drawn(candidate, "primary, running");
    await healthy();
    await link("History").click();
    await page
      .getByRole("row", { name: /switched over/ })
      .getByText(MARKUP)
      .waitFor();
    assert.equal(await page.locator("main img, main b").count(), 0);
  },

  async "pause, resume and restart run by button"() {
    await settle();
    await open();
    for (const action of ["Pause", "Resume"]) {
      await button(action).click();
      await confirm(action.toLowerCase());
      assert.equal((await cluster()).paused, action === "Pause");
    }
    const [replica] = await replicas();
    await button(`Restart ${replica}`).click();
    await confirm("restart");
    await healthy();
  },

  async "reinit needs the instance's name, and is completed when the page shows it streaming"() {
    await settle();
    const [replica] = await replicas();
    await open();
    await button(`Reinit ${replica}`).click();
    const name = page.getByLabel(`Type ${replica} to confirm`);
    const mismatch = page.getByText(`This does not match ${replica}.`);
    assert.ok(await button("Confirm reinit").isDisabled());
    await name.fill("pg-demo");
    await mismatch.waitFor();
    assert.ok(await button("Confirm reinit").isDisabled());
    await inspect("reinit");
    await name.fill(replica);
    await mismatch.waitFor({ state: "detached" });
    const rowsAtCompletion = await watchCompletion();
    await confirm("reinit");
    assert.match(await rowsAtCompletion(), new RegExp(`^${replica} \\| [^|]+ \\| streaming \\|`, "m"));
  },

  async "an operation shows its deadline, and is aborted by button after a refresh"() {
    await settle();
    await api(`${CLUSTER}/schedules/switchover`, { at: "+90min" });
    await open();
    await card("Operations").getByText("then it is skipped").waitFor();
    await inspect("operations");
    await button("Abort").click();
    await api(`${CLUSTER}/pause`, {});
    await api(`${CLUSTER}/resume`, {});
    await caughtUp();
    await page.getByText("The cluster has new events since this preview.").waitFor();
    await button("Refresh preview").click();
    await confirm("abort");
    await card("Operations").waitFor({ state: "detached" });
    assert.deepEqual(await api(`${CLUSTER}/schedules`), []);
  },
};
