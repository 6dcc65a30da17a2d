import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";

const JAVA = process.env.JAVA_HOME ? `${process.env.JAVA_HOME}/bin/java` : "java";
const MATRIARCH = [
  "-XX:-UseBASE64Intrinsics",
  "--sun-misc-unsafe-memory-access=allow",
  "-jar",
  "../app/target/matriarch.jar",
];

export type Demo = Awaited<ReturnType<typeof startDemo>>;

/** Runs `matriarch demo`: a real orchestrator, etcd and three PostgreSQL servers. Resolves when the cluster is up. */
export async function startDemo() {
  const demo = spawn(JAVA, [...MATRIARCH, "demo", "--fault", "none"], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(demo, "exit");
  let output = "";
  await new Promise<void>((resolve, reject) => {
    createInterface(demo.stdout).on("line", (line) => {
      output += `${line}\n`;
      if (line.includes("kill -9")) resolve();
    });
    exited.then(() => reject(new Error(`the demo exited:\n${output}`)), reject);
  });
  const printed = (pattern: RegExp) => pattern.exec(output)?.[1] ?? "";
  const url = printed(/Web console: (\S+)/);
  const token = printed(/API token: (\S+)/);

  async function api<T>(path: string, body?: object, method = body ? "POST" : "GET"): Promise<T> {
    const headers = { "Content-Type": "application/json", Authorization: `Bearer ${token}` };
    const response = await fetch(new URL(`../v1/${path}`, url), { method, headers, body: JSON.stringify(body) });
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
    return (response.status === 204 ? undefined : response.json()) as Promise<T>;
  }

  return {
    url,
    token,
    api,
    /**
     * Kills the postmaster of the instance that was the primary when the demo became ready. The client's backend is stopped first, because a
     * primary with WAL that no standby has received is restarted instead of replaced.
     */
    async killFirstPrimary() {
      const pid = Number.parseInt(readFileSync(printed(/head -1 (\S+)\)/), "utf8"));
      execFileSync("pkill", ["-STOP", "-P", String(pid), "-f", ": demo demo "]);
      await sleep(400);
      process.kill(pid, "SIGKILL");
    },
    async stop() {
      demo.kill("SIGTERM");
      await exited;
    },
  };
}
