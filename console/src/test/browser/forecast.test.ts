import assert from "node:assert/strict";
import { CLUSTER, declareMode } from "./cluster.ts";
import { card, failRequests, inspect, open, page, type Steps } from "./page.ts";

const forecast = () => card("If the primary failed now");
const loss = (figure: string) => forecast().getByText(new RegExp(`^WAL lost${figure}pg_rpo`));

export const steps: Steps = {
  async "in quorum mode no WAL would be lost"() {
    await open();
    await loss("none").waitFor();
    await forecast().getByText("Not counted: commits that a client canceled").waitFor();
  },

  async "a forecast that cannot be refreshed is taken off the page, until it can"() {
    await open();
    await forecast().getByText("Successor", { exact: true }).waitFor();
    await failRequests(page, `${CLUSTER}/risk`);
    await forecast().getByText("the journal is unavailable").waitFor();
    assert.equal(
      await forecast().textContent(),
      "If the primary failed nowrisk: unknownThe forecast is not available: the journal is unavailable",
    );
    await page.unrouteAll();
    await forecast().getByText("Successor", { exact: true }).waitFor();
  },

  async "in async mode the worst case is shown, beside what the successor lacks now"() {
    await declareMode("async");
    await open();
    await loss("up to 1 MB").waitFor();
    await forecast()
      .getByText(/^The successor lacks .*B now\. At worst, 1 MB and what was written/)
      .waitFor();
    await inspect("forecast");
  },
};
