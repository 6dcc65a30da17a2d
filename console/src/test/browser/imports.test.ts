// The demo has no source to import from, so these tests answer the routes of an import. The roles are the server's.
import assert from "node:assert/strict";
import type { Page } from "playwright-core";
import type { HistoryLine, Import, Plan, RunningOperation, Token } from "../../main/web/api/types.ts";
import { CLUSTER, cluster } from "./cluster.ts";
import { api } from "./demo.ts";
import { button, card, dialog, healthy, inspect, MARKUP, open, page, send, signIn, type Steps } from "./page.ts";

const MB = 1024 * 1024;
const AT = "2026-01-02T03:04:05Z";
const FINISH = "matriarch import finish pg-demo --database 'crm'";

const anImport = (database: string, phase: Import["phase"], figures: Partial<Import>): Import => ({
  id: database,
  operation: database,
  database,
  source: "legacy.cluster-c9akciq32.eu-central-1.example.com:5432",
  phase,
  since: AT,
  waitsFor: "an operator",
  compared: false,
  ...figures,
});

const COPIED = { tables: 40, tablesDone: 40, sourceBytes: 800 * MB, targetBytes: 790 * MB, retainedBytes: 16 * MB };
const IMPORTS = [
  anImport("logs", "copying", { ...COPIED, tablesDone: 12, targetBytes: 200 * MB, trouble: "the source is slow" }),
  anImport("shop", "following", { ...COPIED, lagBytes: 512, compared: true }),
  anImport("wiki", "following", { ...COPIED, broken: `table ${MARKUP} is new` }),
  anImport("crm", "switched", {}),
];

const operationOf = ({ id, database, phase, since, waitsFor }: Import): RunningOperation => ({
  cluster: "pg-demo",
  id,
  kind: "import",
  description: `the import of ${database}`,
  phase,
  since,
  ageSeconds: 60,
  waitsFor,
  deadline: AT,
  atDeadline: "it is overdue",
  overdue: false,
  exits: phase === "switched" ? [{ command: FINISH, loses: "nothing" }] : [],
});

async function withImports(on: Page) {
  const operations = IMPORTS.map(operationOf);
  await on.route(`**/${CLUSTER}/operations`, (route) => route.fulfill({ json: { operations } }));
  await on.route(`**/${CLUSTER}/imports`, (route) => route.fulfill({ json: IMPORTS }));
}

const SWITCH_PLAN: Plan = {
  cluster: "pg-demo",
  command: "import switch",
  steps: ["close database shop, and wait for its last commit"],
  clients: [],
  destroys: [],
  protection: [],
  warnings: [],
  harms: [{ id: "closes-shop", kind: "stops-commits", message: "closes database shop for good" }],
};

export const steps: Steps = {
  async "a cluster without an import is not asked for any"() {
    await open();
    await healthy();
    await page.waitForResponse(`**/${CLUSTER}/operations`);
    await page.waitForResponse(`**/${CLUSTER}/operations`);
    const requested = await page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name));
    assert.ok(!requested.some((url) => url.endsWith("/imports")));
  },

  async "each import shows its figures, and the commands that its phase allows"() {
    await open(CLUSTER, { prepare: withImports });
    const copying = card("Import of logs");
    await copying.getByText(/12 of 40.*200 MB.*800 MB.*16 MB.*none valid/).waitFor();
    await copying.getByText("Held up: the source is slow").waitFor();
    assert.equal(await page.getByRole("progressbar").evaluate((bar: HTMLProgressElement) => bar.position), 0.25);
    await card("Import of shop")
      .getByText(/Lag512 B.*Comparisonvalid/)
      .waitFor();
    await card("Import of wiki").getByRole("alert").getByText(MARKUP).waitFor();
    await card("Operations").getByText(FINISH).waitFor();
    const offered = (database: string) => card(`Import of ${database}`).getByRole("button").allTextContents();
    assert.deepEqual(await Promise.all(["logs", "shop", "crm"].map(offered)), [[], ["Verify", "Switch"], ["Finish"]]);
    await inspect("imports");
  },

  async "a switch names its database, needs consent, and is followed to its end"() {
    const { sequence } = await cluster();
    const step = {
      sequence: sequence - 1,
      at: AT,
      operation: "op-1",
      type: "import-advanced",
      text: "preparing the switch",
    };
    const lines: HistoryLine[] = [step, { ...step, sequence, type: "import-ended", text: "it is open" }];
    await open(CLUSTER, { prepare: withImports });
    await page.route(`**/${CLUSTER}/imports/switch*`, (route) =>
      route.fulfill({ json: { operation: "op-1", sequence, events: [], plans: [SWITCH_PLAN] } }),
    );
    await page.route(/\/history\?from=\d+$/, (route) => route.fulfill({ json: lines }));
    await button("Switch the import of shop").click();
    await dialog().getByText("closes database shop for good").waitFor();
    assert.ok(await button("Confirm switch").isDisabled());
    await page.getByLabel("Type pg-demo to confirm").fill("pg-demo");
    const [request] = await Promise.all([page.waitForRequest(`**/${CLUSTER}/imports/switch`), send("switch")]);
    assert.deepEqual(request.postDataJSON(), { database: "shop" });
    assert.equal(request.headers()["agreed-harms"], "closes-shop");
    await dialog().getByText("Ended: it is open").waitFor();
  },

  async "the server knows each command, and a viewer may use none"() {
    const names = ["Verify the import of shop", "Switch the import of shop", "Finish the import of crm"];
    await open(CLUSTER, { prepare: withImports });
    for (const name of names) {
      await button(name).click();
      await dialog()
        .getByText(/No plan: .*pg-demo imports no database/)
        .waitFor();
      await button("Cancel").click();
    }
    const { token } = await api<Required<Token>>("tokens", { name: "ivy", role: "viewer" });
    await open(CLUSTER, { prepare: withImports, signedIn: false });
    await signIn(token);
    for (const name of names) assert.ok(await button(name).isDisabled(), name);
    await api("tokens/ivy", undefined, "DELETE");
  },
};
