// The demo's cluster, as an operator or an application reaches it without the console.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Answer, Cluster, HistoryLine, Incident, RunningOperations } from "../../main/web/api/types.ts";
import { api, demo } from "./demo.ts";

/** Its path in the API, and its fragment in the console. */
export const CLUSTER = "clusters/pg-demo";
export const TIMEOUT_MS = 90_000;

/** Polls until `probe` returns something. */
export async function until<T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> {
  const deadline = Date.now() + 2 * TIMEOUT_MS;
  for (;;) {
    const found = await probe();
    if (found) return found;
    assert.ok(Date.now() < deadline, `timed out waiting for ${what}`);
    await sleep(200);
  }
}

export const cluster = () => api<Cluster>(CLUSTER);
export const leader = async () => (await cluster()).leader ?? assert.fail("no primary");

export async function replicas(): Promise<[string, string]> {
  const [first, second] = (await cluster()).rows.filter(({ role }) => role === "replica");
  assert.ok(first && second);
  return [first.instance, second.instance];
}

export const events = async (...types: string[]) =>
  (await api<HistoryLine[]>(`${CLUSTER}/history`)).filter((line) => types.includes(line.type));

/** The last one of that type. */
export const event = async (type: string) => (await events(type)).at(-1) ?? assert.fail(`no event ${type}`);

/** The last one with that outcome. */
export async function incident(outcome: Incident["outcome"]): Promise<Incident> {
  const all = (await api<Incident[]>(`${CLUSTER}/incidents`)).sort((a, b) => a.id - b.id);
  return all.filter((one) => one.outcome === outcome).at(-1) ?? assert.fail(`no incident that has ${outcome}`);
}

/** The variables that tests have added to the demo's inventory. */
const declared: Record<string, string | undefined> = {};

/** Waits until no operation runs and both replicas stream, in quorum mode as synchronous standbys. */
export async function settle() {
  await until("a healthy cluster", async () => {
    const { operations } = await api<RunningOperations>(`${CLUSTER}/operations`);
    const { rows, suspectedSince } = await cluster();
    const isQuorum = declared.pg_rpo === undefined;
    return (
      operations.length === 0 &&
      !suspectedSince &&
      rows.every((row) =>
        row.role === "leader"
          ? row.state === "running" && Boolean(row.acknowledgements) === isQuorum
          : row.state === "streaming" && Boolean(row.synchronous) === isQuorum,
      )
    );
  });
}

/** Applies the inventory with these variables, and those of earlier calls. `undefined` takes one out again. */
export async function declare(variables: Record<string, string | undefined>) {
  if (Object.entries(variables).some(([name, value]) => declared[name] !== value)) {
    Object.assign(declared, variables);
    let text = readFileSync(`${demo.directory}/inventory.yml`, "utf8");
    for (const [name, value] of Object.entries(declared)) {
      if (value === undefined) continue;
      text = text
        .replace(new RegExp(`^ +${name}: .*\n`, "m"), "")
        .replace(/^( +)pg_cluster: .*\n/m, `$&$1${name}: ${value}\n`);
    }
    await api("apply", { file: "inventory.yml", text });
  }
  await settle();
}

/** Every subject begins in quorum mode, which is the default. The primary leaves that mode some time after the cluster has. */
export async function declareMode(mode: "quorum" | "async") {
  await declare({ pg_rpo: mode === "async" ? "1048576" : undefined });
  if (mode === "async") await until("async mode", async () => (await query("SHOW synchronous_standby_names")) === "");
}

/** The output of psql for `sql`, as the demo's user. The default `uri` is the primary's own port. */
export async function query(sql: string, uri?: string): Promise<string> {
  const { host, port } = (await cluster()).rows.find(({ role }) => role === "leader") ?? assert.fail("no primary");
  const options = { encoding: "utf8", env: { ...process.env, PGPASSWORD: "demo" } } as const;
  return execFileSync("psql", ["-XAtc", sql, uri ?? `postgresql://demo@${host}:${port}/demo`], options).trim();
}

export async function switchOverTo(candidate: string) {
  await api<Answer>(`${CLUSTER}/switchover`, { candidate });
  await until("the switchover", async () => (await cluster()).leader === candidate);
  await settle();
}
