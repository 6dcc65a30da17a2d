import assert from "node:assert/strict";
import type { Backup } from "../../main/web/api/types.ts";
import { CLUSTER, declare, settle, until } from "./cluster.ts";
import { api } from "./demo.ts";
import { button, card, confirm, inspect, open, page, type Steps, watchCompletion } from "./page.ts";

export const steps: Steps = {
  async "without a repository a backup is refused"() {
    await open();
    await button("Backup").click();
    await page
      .getByRole("alert")
      .getByText(/^No plan: .*backup/i)
      .waitFor();
    assert.ok(await button("Confirm backup").isDisabled());
  },

  async "a backup is completed when the page lists it"() {
    await declare({ pgbackrest_enabled: "true", pgbackrest_method: "local" });
    // Matriarch takes the first backup itself. Two are kept, so the second expires none and needs no typed name.
    await until("the first backup", async () => (await api<Backup[]>(`${CLUSTER}/backups`)).length > 0);
    await settle();
    const known = (await api<Backup[]>(`${CLUSTER}/backups`)).map(({ label }) => label);
    await open();
    await button("Backup").click();
    await page.getByLabel("Type").selectOption("full");
    const rowsAtCompletion = await watchCompletion();
    await confirm("backup");
    const taken = (await api<Backup[]>(`${CLUSTER}/backups`)).find(({ label }) => !known.includes(label));
    assert.ok(taken);
    assert.match(await rowsAtCompletion(), new RegExp(`^${taken.label} \\| full \\|`, "m"));
    await inspect("backups");
  },

  async "the backups show the last drill that passed"() {
    await open();
    await card("Backups").getByText("No restore drill has passed yet.").waitFor();
    const proof = {
      at: "2026-01-02T03:04:05Z",
      age_seconds: 30,
      backup: "20260102-010000F",
      bytes: 1024,
      restore_seconds: 42,
    };
    const risk = await api<object>(`${CLUSTER}/risk`);
    await page.route(`**/${CLUSTER}/risk`, (route) => route.fulfill({ json: { ...risk, last_proof: proof } }));
    await page.reload();
    await page
      .getByText(/Last passed drill: 2026-01-02 03:04:05 UTC, 30.* ago.*20260102-010000F.*restored in 42/)
      .waitFor();
  },
};
