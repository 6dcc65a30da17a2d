import assert from "node:assert/strict";
import { demo } from "./demo.ts";
import { button, healthy, inspect, open, page, type Steps } from "./page.ts";

export const steps: Steps = {
  async "stale data is marked and disables the actions, until the server answers again"() {
    await open();
    await healthy();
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
};
