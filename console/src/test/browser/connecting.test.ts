import assert from "node:assert/strict";
import type { Service } from "../../main/web/api/types.ts";
import { CLUSTER, leader, query } from "./cluster.ts";
import { api } from "./demo.ts";
import { button, card, failRequests, open, page, PHONE, type Steps } from "./page.ts";

const service = (suffix: string) => card("Services").getByRole("row", { name: `pg-demo-${suffix}` });
const uri = (suffix: string) => service(suffix).locator("code").innerText();

export const steps: Steps = {
  async "each string has a timeout, says what it is for, and connects there"() {
    await open();
    await service("primary")
      .getByText(await leader())
      .waitFor();
    for (const [suffix, use, inRecovery] of [
      ["primary", "writes and reads", "f"],
      ["default", "writes and reads", "f"],
      ["offline", "reads only", "t"],
    ] as const) {
      const text = await uri(suffix);
      assert.match(text, /\/demo\?connect_timeout=10$/);
      await service(suffix).getByText(use).waitFor();
      assert.equal(await query("SELECT current_database(), pg_is_in_recovery()", text), `demo|${inRecovery}`);
    }
    await service("replica").getByText("reads only").waitFor();
  },

  async "on a phone, each Copy replaces the clipboard"() {
    await open(CLUSTER, { viewport: PHONE });
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    for (const suffix of ["primary", "replica", "default"]) {
      const before = await button(`Copy: pg-demo-${suffix}`).boundingBox();
      await button(`Copy: pg-demo-${suffix}`).click({ delay: 100 });
      assert.equal((await button(`Copied: pg-demo-${suffix}`).boundingBox())?.width, before?.width);
      assert.equal(await page.evaluate(() => navigator.clipboard.readText()), await uri(suffix));
    }
  },

  async "while the database's name cannot be read, there is no string"() {
    const { port } = (await api<Service[]>(`${CLUSTER}/services`))[0] ?? assert.fail();
    await open(CLUSTER, { prepare: (on) => failRequests(on, `${CLUSTER}/state`) });
    await card("Services").getByText(String(port)).waitFor();
    assert.doesNotMatch(await card("Services").innerText(), /postgresql:/);
    await card("Services").getByText("The connection strings are not available: the journal is unavailable").waitFor();
    await page.unrouteAll();
    assert.match(await uri("primary"), /\/demo\?/);
  },
};
