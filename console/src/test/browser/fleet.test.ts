import assert from "node:assert/strict";
import type { Cluster } from "../../main/web/api/types.ts";
import { cluster, leader } from "./cluster.ts";
import { demo } from "./demo.ts";
import { button, card, drawn, inspect, link, MARKUP, open, page, type Steps } from "./page.ts";

/** The demo has one cluster, so a fleet consists of copies of its entry. */
const copy = (real: Cluster, name: string): Cluster => JSON.parse(JSON.stringify(real).replaceAll("pg-demo", name));

const openFleet = (json: Cluster[]) =>
  open("", { prepare: (on) => on.route("**/v1/clusters", (route) => route.fulfill({ json })) });

export const steps: Steps = {
  async "the fleet is searched and opened with the keyboard"() {
    const primary = await leader();
    await open("");
    await page.getByRole("row", { name: `pg-demo healthy ${primary} 2 of 2 streaming` }).waitFor();
    await inspect("fleet");
    await page.keyboard.type("/none");
    await page.getByText("No cluster matches.").waitFor();
    await page.getByRole("searchbox").fill("demo-2");
    await page.keyboard.press("Enter");
    await drawn(primary, "primary, running");
  },

  async "an address is found with its port, and with a service's"() {
    const { host, port } = (await cluster()).rows[0] ?? assert.fail();
    await open("");
    for (const address of [`${host}:${port}`, `${host}:5433`]) {
      await page.getByRole("searchbox").fill(`192.0.2.1:${port}`);
      await page.getByText("No cluster matches.").waitFor();
      await page.getByRole("searchbox").fill(address);
      await link("pg-demo").waitFor();
    }
  },

  async "Enter opens the cluster of that name, and not a troubled one with a longer name"() {
    const real = await cluster();
    await openFleet([real, { ...copy(real, "pg-demo2"), paused: true }]);
    await link("pg-demo2").waitFor();
    assert.deepEqual(await page.locator("tbody th").allTextContents(), ["pg-demo2", "pg-demo"]);
    await page.getByRole("searchbox").fill("pg-demo");
    await page.keyboard.press("Enter");
    await page.waitForURL(/#\/clusters\//);
    assert.match(page.url(), /#\/clusters\/pg-demo$/);
  },

  async "the fleet shows a host under maintenance, and leads to its cluster"() {
    const work = { operation: "op", kind: "host-maintenance", phase: "drained", failure: MARKUP, differs: "lacks" };
    const hosts = [{ host: "10.0.0.7", cluster: "pg-demo", instance: "pg-demo-3", ...work }];
    await open("", { prepare: (on) => on.route("**/v1/hosts", (route) => route.fulfill({ json: { hosts } })) });
    const shown = card("Hosts").filter({ hasText: /0 of 1 done.*drained.*<b>bold/ });
    await shown.waitFor();
    await inspect("hosts");
    await shown.getByRole("link", { name: "pg-demo" }).click();
    await button("Switchover").waitFor();
  },

  async "markup in a link stays text"() {
    await open(`clusters/${MARKUP}`);
    await page.getByRole("heading", { name: "Page not found" }).waitFor();
    await page.goto(`${demo.url}#/?q=${encodeURIComponent(MARKUP)}`);
    await page.getByText("No cluster matches.").waitFor();
    assert.equal(await page.getByRole("searchbox").inputValue(), MARKUP);
    assert.equal(await page.locator("main img, main b").count(), 0);
  },

  // This measures the page and not the server.
  async "a fleet of 1,000 clusters has trouble first, and markup in its names stays text"() {
    const real = await cluster();
    const json = Array.from({ length: 997 }, (_, index) => copy(real, `pg-${index}`));
    json.push({ ...copy(real, "paused"), paused: true }, { ...copy(real, "marked"), name: MARKUP });
    json.push({ ...copy(real, "zulu"), standstill: { code: "", sentence: MARKUP, since: "" } });
    await openFleet(json);
    const started = Date.now();
    await page.getByText("Page 1 of 10").waitFor();
    console.log(`1,000 clusters were shown after ${Date.now() - started} ms`);
    assert.deepEqual((await page.locator("tbody th").allTextContents()).slice(0, 3), ["zulu", "paused", MARKUP]);
    assert.equal(await page.locator("main img, main b").count(), 0);
    await page.getByRole("searchbox").fill("pg-996");
    await link("pg-996").waitFor();
  },
};
