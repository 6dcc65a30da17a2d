import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import type { Locator } from "playwright-core";
import type { Activity, Token } from "../../main/web/api/types.ts";
import { type Client, withClients } from "./clients.ts";
import { CLUSTER, leader, query, until } from "./cluster.ts";
import { api } from "./demo.ts";
import { button, card, confirm, dialog, failRequests, inspect, link, MARKUP, open, page, signIn } from "./page.ts";
import type { Steps } from "./page.ts";

const ACTIVITY = `${CLUSTER}/activity`;

/** Longer than the time between two refreshes can be. */
const QUIET_MS = 7000;

interface Jam {
  holder: Client;
  migration: Client;
  readers: [Client, Client];
}

const waits = ({ pid }: Client) =>
  until(`${pid} to wait`, async () => (await query(`SELECT pg_blocking_pids(${pid}) <> '{}'`)) === "t");

/** An idle transaction blocks an ALTER TABLE, and that blocks two readers. */
async function withJam(run: (jam: Jam) => Promise<void>) {
  await query("DROP TABLE IF EXISTS orders; CREATE TABLE orders (note text)");
  await withClients(async (connect) => {
    const holder = await connect("<i>checkout</i>");
    holder.send(`INSERT INTO orders VALUES ($$${MARKUP} \u202Eleft\u001B$$)`);
    await holder.printed(/INSERT 0 1/);
    const migration = await connect("migration");
    migration.send("ALTER TABLE orders ADD paid boolean; COMMIT");
    await waits(migration);
    const readers: Jam["readers"] = [await connect("report"), await connect("dashboard")];
    for (const reader of readers) {
      reader.send("SELECT 'orders: ' || count(*) FROM orders");
      await waits(reader);
    }
    await run({ holder, migration, readers });
  });
}

const box = ({ pid }: { pid: number }) => page.getByRole("group", { name: `Session ${pid}`, exact: true });
const fact = (within: Locator, name: string) => within.locator(`dt:text-is("${name}") + dd`).innerText();
const offered = (client: Client) => box(client).getByRole("button").allInnerTexts();
const waitersOf = (client: { pid: number }) => box(client).locator("+ ul > li > [role=group]");
const pids = async (boxes: Locator) => (await boxes.locator("strong").allInnerTexts()).sort();
const named = (...clients: Client[]) => clients.map(({ pid }) => `PID ${pid}`).sort();
const refreshed = () => page.waitForResponse(`**/v1/${ACTIVITY}`);

async function choose(verb: string, client: Client) {
  await box(client).getByRole("button", { name: verb }).click();
  await dialog().getByLabel(`Type ${client.pid} to confirm`).fill(String(client.pid));
}

function recordRequests(): string[] {
  const urls: string[] = [];
  page.on("request", (request) => request.url().includes("/activity") && urls.push(request.url()));
  return urls;
}

const setHidden = (value: boolean) =>
  page.evaluate((hidden) => {
    Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
    document.dispatchEvent(new Event("visibilitychange"));
  }, value);

/** The real answer, with copies of a waiter, a chain among them, a queue in a pool, and a member that is lost. */
function crowded(activity: Activity, { readers: [reader] }: Jam): Activity {
  const [primary, standby] = activity.members;
  assert.ok(primary?.server && standby);
  const model = primary.server.sessions.find(({ pid }) => pid === reader.pid) ?? assert.fail("no reader");
  const [cause, migration, ...readers] = primary.lockTree;
  assert.ok(cause && migration);
  const copies = Array.from({ length: 497 }, (_, index) => ({
    pid: 5_000_000 + index,
    depth: index < 6 ? 2 + index : 2,
    behind: Math.max(0, 5 - index),
  }));
  primary.lockTree = [{ ...cause, behind: 500 }, { ...migration, behind: 499 }, ...readers, ...copies];
  const lock = model.lock ?? assert.fail("the reader does not wait");
  for (const { pid, depth } of copies) {
    primary.server.sessions.push({
      ...model,
      pid,
      lock: { ...lock, blockedBy: [depth > 2 ? pid - 1 : migration.pid] },
    });
  }
  primary.pools = [{ ...(primary.pools[0] ?? assert.fail("no pool")), waiting: 37, longestWait: "PT1M5S" }];
  Object.assign(standby, { server: undefined, problems: ["the connection timed out"] });
  return activity;
}

export const steps: Steps = {
  "the picture leads to the idle transaction and its client, and terminating it frees the others": () =>
    withJam(async ({ holder, migration, readers }) => {
      await open();
      await link("Activity").click();
      await box(holder).getByText("Cause: blocks 3 sessions").waitFor();
      await box(holder).getByText("idle in transaction").waitFor();
      assert.equal(await fact(box(holder), "Client"), holder.address);
      assert.match(await fact(box(holder), "Via"), new RegExp(`^haproxy ${holder.entrance} → .*pgbouncer`));
      assert.match(await fact(box(holder), "Transaction age"), /^[\d.]+ m?s$/);
      assert.deepEqual(await pids(waitersOf(holder)), named(migration));
      assert.deepEqual(await pids(waitersOf(migration)), named(...readers));
      await box(migration).getByText("waits for AccessExclusiveLock on public.orders").waitFor();
      await page
        .getByRole("row", { name: `session ${holder.pid}` })
        .getByText(holder.address)
        .waitFor();

      assert.equal(await fact(box(holder), "Application"), "<i>checkout</i>");
      assert.equal(
        await box(holder).locator("code").innerText(),
        `INSERT INTO orders VALUES ($$${MARKUP} <U+202E>left<U+001B>$$);`,
      );
      assert.equal(await page.locator("main :is(img, b, i)").count(), 0);
      assert.deepEqual(await offered(holder), ["Terminate"]);
      assert.deepEqual(await offered(migration), ["Cancel", "Terminate"]);
      await inspect("activity");

      await choose("Terminate", holder);
      await dialog().getByText("a transaction that it has open is rolled back").first().waitFor();
      await refreshed();
      await dialog()
        .getByRole("heading", { name: `Terminate session ${holder.pid} on ${await leader()}` })
        .waitFor();
      await inspect("activity-terminate");
      await confirm("terminate");
      for (const reader of readers) await reader.printed(/orders: 0/);
      await page.getByRole("heading", { name: "Lock waits" }).waitFor({ state: "detached" });
    }),

  "a cancel hits the statement that was chosen, and no later one": () =>
    withJam(async ({ readers: [first, second] }) => {
      await open(ACTIVITY);
      await choose("Cancel", first);
      await confirm("cancel");
      await first.printed(/canceling statement due to user request/);

      await button("Pause refresh").click();
      await query(`SELECT pg_cancel_backend(${second.pid})`);
      second.send("ROLLBACK; SELECT 'a later statement' FROM orders");
      await second.printed(/ROLLBACK/);
      await waits(second);
      await choose("Cancel", second);
      await dialog().getByText("This statement has ended.").waitFor();
      await dialog().getByText("Steps:").waitFor();
      assert.match(await dialog().locator("code").innerText(), /count\(\*\)/);
      assert.ok(await button("Confirm cancel").isDisabled());
    }),

  "a refreshed plan cannot be confirmed on a reading that began before it": () =>
    withJam(async ({ readers: [reader] }) => {
      await open(ACTIVITY);
      await choose("Cancel", reader);
      await button("Confirm cancel").click({ trial: true });
      const held: (() => Promise<void>)[] = [];
      await page.route(`**/v1/${ACTIVITY}`, async (route) => {
        const response = await route.fetch();
        held.push(() => route.fulfill({ response }));
      });
      const nextReading = () => until("a reading", async () => held.shift());
      const deliverEarlier = await nextReading();

      await query(`SELECT pg_cancel_backend(${reader.pid})`);
      reader.send("ROLLBACK; SELECT 'a later statement' FROM orders");
      await reader.printed(/ROLLBACK/);
      await waits(reader);
      await button("Confirm cancel").click();
      await button("Refresh preview").click();
      await dialog().getByText("Reading the session again…").waitFor();
      await dialog().getByText("Steps:").waitFor();
      await deliverEarlier();
      const deliverLater = await nextReading();
      assert.ok(await button("Confirm cancel").isDisabled());
      await deliverLater();
      await dialog().getByText("This statement has ended.").waitFor();
      assert.ok(await button("Confirm cancel").isDisabled());
      await page.unrouteAll({ behavior: "wait" });
    }),

  "a viewer sees who blocks, but no statement, and cannot end a session": () =>
    withJam(async ({ holder }) => {
      const { token } = await api<Required<Token>>("tokens", { name: "activity-viewer", role: "viewer" });
      await open(ACTIVITY, { signedIn: false });
      await signIn(token);
      await page.getByText("Statements are shown only to an admin").waitFor();
      assert.equal(await fact(box(holder), "Client"), holder.address);
      assert.doesNotMatch(await page.getByRole("main").innerText(), /INSERT|ALTER|Costliest/);
      assert.ok(await box(holder).getByRole("button", { name: "Terminate" }).isDisabled());
    }),

  "500 waiters are folded, and a search finds one of them": () =>
    withJam(async (jam) => {
      const json = crowded(await api<Activity>(ACTIVITY), jam);
      await open(ACTIVITY, { prepare: (on) => on.route(`**/v1/${ACTIVITY}`, (route) => route.fulfill({ json })) });
      await box(jam.holder).getByText("Cause: blocks 500 sessions").waitFor();
      await page.getByText(`489 more waiting behind ${jam.migration.pid}`).waitFor();
      assert.equal(await waitersOf(jam.migration).count(), 5);
      await page.getByRole("row", { name: /37 65 s/ }).waitFor();
      await page.getByText(`The sessions of ${json.members[1]?.instance} could not be read.`).waitFor();
      await page.getByText("The connection timed out").waitFor();
      await inspect("activity-crowded");
      await button("Show 50 more").click();
      await refreshed();
      assert.equal(await waitersOf(jam.migration).count(), 55);
      await page.getByLabel("Search sessions").fill("5000496");
      await box({ pid: 5_000_496 }).waitFor();
      assert.equal(await page.getByRole("group", { name: /^Session / }).count(), 3);
    }),

  async "internal sessions, statements and tables are shown on request"() {
    await query(
      "DROP TABLE IF EXISTS orders; CREATE TABLE orders WITH (autovacuum_enabled = off) AS SELECT generate_series(1, 9000)",
    );
    await query("DELETE FROM orders; SELECT pg_sleep(2) AS costly");
    await until(
      "the statistics",
      async () => (await query("SELECT pg_stat_get_dead_tuples('orders'::regclass)")) === "9000",
    );
    await open(ACTIVITY);
    const requests = recordRequests();
    const internal = page.getByRole("group").filter({ has: page.getByText("internal", { exact: true }) });
    await button("Pause refresh").waitFor();
    assert.equal(await internal.count(), 0);
    await page.getByLabel("Idle and internal sessions").check();
    await internal.first().waitFor();
    assert.equal(await internal.getByRole("button", { name: /^(Cancel|Terminate)/ }).count(), 0);

    await card("Costliest statements").getByRole("button", { name: "Read" }).click();
    await card("Costliest statements")
      .getByRole("row", { name: /AS costly 2(\.\d)? s 1 / })
      .waitFor();
    await card("Tables that need VACUUM").getByRole("button", { name: "Read" }).click();
    await page.getByRole("row", { name: /public.orders demo 9,000 0 100 % .*autovacuum is off/ }).waitFor();
    await inspect("activity-requested");
    await refreshed();
    assert.deepEqual(
      requests.flatMap((url) => url.split("?")[1] ?? []),
      ["statements=true", "tables=true"],
    );
    await query("DROP TABLE orders");
  },

  async "nothing is read while paused or hidden, and a failed reading is announced"() {
    await open(ACTIVITY);
    await button("Pause refresh").click();
    await page.getByText("The refresh is paused.").waitFor();
    const requests = recordRequests();
    await sleep(QUIET_MS);
    await setHidden(true);
    await button("Resume refresh").click();
    await sleep(QUIET_MS);
    assert.deepEqual(requests, []);

    await failRequests(page, ACTIVITY);
    await setHidden(false);
    await page.getByRole("alert").getByText("the journal is unavailable").waitFor();
    await card(await leader())
      .getByText("Connections")
      .waitFor();
    await page.unrouteAll();
    await page.getByRole("alert").waitFor({ state: "detached" });
  },
};
