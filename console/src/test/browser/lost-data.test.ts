import assert from "node:assert/strict";
import { CLUSTER, incident, leader, settle, until, declareMode } from "./cluster.ts";
import { losePrimaryWithCommits } from "./faults.ts";
import { card, inspect, open, type Steps } from "./page.ts";

export const steps: Steps = {
  async "a failover that lost commits shows how many, and where their WAL is kept"() {
    await declareMode("async");
    const old = await leader();
    await losePrimaryWithCommits();
    await settle();
    const { id, loss } = await until("the count of the lost commits", async () => {
      const found = await incident("failed-over");
      return found.loss.transactions !== undefined && found;
    });
    assert.ok(loss.transactions);
    await open(`${CLUSTER}/incidents/${id}`);
    await card(`Incident ${id}`)
      .getByText(new RegExp(`\\b${loss.transactions} transactions? committed in .* kept in quarantine`))
      .waitFor();
    await card("Quarantined WAL")
      .getByText(new RegExp(`^${old} keeps it in /.*Committed transactions in it: ${loss.transactions}\\.`))
      .waitFor();
    await inspect("lost-data");
  },
};
