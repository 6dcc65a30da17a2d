// `matriarch demo`: a real orchestrator, etcd, three PostgreSQL servers, and a client that writes.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

const JAVA = process.env.JAVA_HOME ? `${process.env.JAVA_HOME}/bin/java` : "java";
const MATRIARCH = [
  "-XX:-UseBASE64Intrinsics",
  "--sun-misc-unsafe-memory-access=allow",
  "-jar",
  "../app/target/matriarch.jar",
];

export let demo: {
  /** Of the console. */
  url: string;
  /** An admin's. */
  token: string;
  /** Its working directory, with inventory.yml and a directory nodes/INSTANCE for each host. */
  directory: string;
  stop: () => Promise<void>;
};

/** Resolves when the cluster is up. The demo has switched over once by then. */
export async function startDemo() {
  const child = spawn(JAVA, [...MATRIARCH, "demo", "--fault", "none"], { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(child, "exit");
  let output = "";
  await new Promise<void>((resolve, reject) => {
    createInterface(child.stdout).on("line", (line) => {
      output += `${line}\n`;
      if (line.includes("kill -9")) resolve();
    });
    exited.then(() => reject(new Error(`the demo exited:\n${output}`)), reject);
  });
  const printed = (pattern: RegExp) => {
    const found = pattern.exec(output)?.[1];
    if (found) return found;
    child.kill("SIGTERM");
    throw new Error(`the demo did not print ${pattern}:\n${output}`);
  };
  demo = {
    url: printed(/Web console: (\S+)/),
    token: printed(/API token: (\S+)/),
    directory: printed(/Working directory: (\S+);/),
    async stop() {
      child.kill("SIGTERM");
      await exited;
    },
  };
}

/** @param path below /v1/ */
export async function api<T>(path: string, body?: object, method = body ? "POST" : "GET"): Promise<T> {
  const headers = { "Content-Type": "application/json", Authorization: `Bearer ${demo.token}` };
  const response = await fetch(new URL(`../v1/${path}`, demo.url), { method, headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  return (response.status === 204 ? undefined : response.json()) as Promise<T>;
}
