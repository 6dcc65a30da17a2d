// Clients of the demo's cluster that stay connected, each a psql of its own.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { Service } from "../../main/web/api/types.ts";
import { CLUSTER, cluster, until } from "./cluster.ts";
import { api } from "./demo.ts";

export interface Client {
  /** Of its backend. */
  pid: number;
  /** Its own address and port, as the kernel has them. */
  address: string;
  /** The member and port to which it has connected. */
  entrance: string;
  send: (sql: string) => void;
  /** Waits until psql has printed that. */
  printed: (pattern: RegExp) => Promise<RegExpExecArray>;
}

function addressOf(process: number): string {
  const files = readdirSync(`/proc/${process}/fd`).map((fd) => readlinkSync(`/proc/${process}/fd/${fd}`));
  const sockets = readFileSync(`/proc/${process}/net/tcp`, "utf8").split("\n");
  const own = sockets.map((line) => line.trim().split(/ +/)).find((row) => files.includes(`socket:[${row[9]}]`));
  const [host = "", port = ""] = (own?.[1] ?? assert.fail("psql has no socket")).split(":");
  return `${Buffer.from(host, "hex").reverse().join(".")}:${Number.parseInt(port, 16)}`;
}

/**
 * Each client of `connect` reaches the primary's service through the host of a replica, and has begun a transaction.
 * All of them are disconnected when `run` ends.
 */
export async function withClients(run: (connect: (application: string) => Promise<Client>) => Promise<void>) {
  const services = await api<Service[]>(`${CLUSTER}/services`);
  const { port } = services.find(({ service }) => service.endsWith("-primary")) ?? assert.fail("no service");
  const { host, instance } = (await cluster()).rows.find(({ role }) => role === "replica") ?? assert.fail("no replica");
  const children: ChildProcess[] = [];
  const connect = async (application: string) => {
    const env = { ...process.env, PGPASSWORD: "demo", PGAPPNAME: application, PGCLIENTENCODING: "UTF8" };
    const child = spawn("psql", ["-XAt", `postgresql://demo@${host}:${port}/demo`], { env });
    children.push(child);
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
    const send = (sql: string) => void child.stdin.write(`${sql};\n`);
    const printed = (pattern: RegExp) =>
      until(`${application} to print ${pattern}`, async () => {
        const hasExited = child.stdout.closed && child.stderr.closed;
        return pattern.exec(output) ?? (hasExited && assert.fail(`${application} has exited: ${output}`));
      });
    send("BEGIN; SELECT 'backend ' || pg_backend_pid()");
    const pid = Number((await printed(/backend (\d+)\n/))[1]);
    return { pid, address: addressOf(child.pid ?? 0), entrance: `${instance}:${port}`, send, printed };
  };
  await run(connect).finally(() => children.forEach((child) => child.kill()));
}
