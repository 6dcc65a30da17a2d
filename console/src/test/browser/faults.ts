// Failures of the demo's primary. Only processes that work in the demo's own directory, or name it, get a signal.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { events, leader, settle, until } from "./cluster.ts";
import { demo } from "./demo.ts";

/** A crash with WAL that no standby has is rightly followed by a restart in place. */
const MOST_CRASHES = 5;

/** The processes with `title` in their command line, and a working directory in or below `directory`. */
function find(directory: string, title: string): number[] {
  const matches = (pid: string) => {
    try {
      const worksThere = `${readlinkSync(`/proc/${pid}/cwd`)}/`.startsWith(directory);
      return worksThere && readFileSync(`/proc/${pid}/cmdline`, "utf8").includes(title);
    } catch {
      return false; // It has exited, or is another user's.
    }
  };
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && matches(name))
    .map(Number);
}

const processes = (node: string, title = "") => find(`${demo.directory}/${node}/`, title);

function signal(pids: number[], name: NodeJS.Signals) {
  for (const pid of pids) {
    try {
      process.kill(pid, name);
    } catch (failure) {
      if ((failure as NodeJS.ErrnoException).code !== "ESRCH") throw failure;
    }
  }
}

/** Kills the postmaster until the primary is replaced. The client's backend is stopped first, so that the standbys have all WAL. */
export async function crashPrimary() {
  const node = `nodes/${await leader()}`;
  const failovers = (await events("failover-started")).length;
  const endings = async () => (await events("failover-completed", "leader-recovered")).length;
  for (let crashes = 0; (await events("failover-started")).length === failovers; crashes++) {
    assert.ok(crashes < MOST_CRASHES, "the primary was not replaced");
    await settle();
    const before = await endings();
    const postmaster = Number.parseInt(readFileSync(`${demo.directory}/${node}/data/postmaster.pid`, "utf8"));
    signal(processes(node, ": demo demo "), "SIGSTOP");
    await sleep(400);
    signal([postmaster], "SIGKILL");
    await until("a failover or a restart", async () => (await endings()) > before);
  }
}

/** In async mode: the primary commits for a second without sending WAL, and then its host is lost until it has been replaced. */
export async function losePrimaryWithCommits() {
  const old = await leader();
  const sshd = find("/", `${demo.directory}/ssh/sshd-${old}.conf`);
  const senders = processes(`nodes/${old}`, "walsender");
  assert.ok(sshd.length > 0, "no sshd");
  assert.ok(senders.length >= 2, "too few WAL senders");
  signal([...senders, ...sshd], "SIGSTOP");
  try {
    await sleep(1000);
    // The agent goes first, so that it cannot react.
    signal(processes(`nodes/${old}`, "java"), "SIGKILL");
    signal(processes(`nodes/${old}`), "SIGKILL");
    await until("the failover", async () => (await leader()) !== old);
  } finally {
    signal(sshd, "SIGCONT");
  }
}

/** Stops the primary's checkpointer until the result is called. A switchover then stays in its first step, where it can be aborted. */
export async function stallCheckpoints(): Promise<() => void> {
  const checkpointer = processes(`nodes/${await leader()}`, "checkpointer");
  assert.equal(checkpointer.length, 1);
  signal(checkpointer, "SIGSTOP");
  return () => signal(checkpointer, "SIGCONT");
}
