import type { Cluster, HistoryLine, OperationExit, RunningOperation } from "../api/types";
import { toneOf } from "../fleet/health";

/** A command that the console offers. */
export interface Action {
  label: string;
  /** Below /v1/clusters/{name}, as in openapi.json. */
  route: string;
  instance?: string;
  /** The fixed fields of the request. */
  body?: object;
  /** A field of the request that the user chooses; the first option is the default, and "" leaves the field out. */
  choice?: { field: string; label: string; options: (cluster: Cluster) => [value: string, label: string][] };
  /** The route of the server's dry run, if it has one. */
  dryRun?: string;
  /** What it would do to the cluster as it is. */
  effects: (cluster: Cluster) => string[];
  warnings?: (cluster: Cluster) => string[];
  /** The user must type the name of the instance, or else of the cluster. */
  destructive?: boolean;
}

const replicas = (cluster: Cluster) => cluster.rows.filter((row) => row.instance !== cluster.leader);

function ifLastReplica(cluster: Cluster, instance: string): string[] {
  const others = replicas(cluster).filter((row) => row.instance !== instance && toneOf(row) === "ok");
  return others.length > 0
    ? []
    : ["No other replica is healthy. Until this one is back no failover is possible; with pg_rpo 0 commits can wait."];
}

export const SWITCHOVER: Action = {
  label: "Switchover",
  route: "/switchover",
  dryRun: "/preview/switchover",
  choice: {
    field: "candidate",
    label: "Replica to promote",
    options: (cluster) => [
      ["", "The most advanced eligible replica"],
      ...replicas(cluster).map(({ instance }): [string, string] => [instance, instance]),
    ],
  },
  effects: ({ leader }) => [
    `${leader ?? "The primary"} is shut down and rejoins as a replica. Its open transactions are aborted.`,
  ],
};

export const PAUSE: Action = {
  label: "Pause",
  route: "/pause",
  effects: () => ["Automatic failover is suspended until you resume it. PostgreSQL and replication keep running."],
};

export const RESUME: Action = {
  label: "Resume",
  route: "/resume",
  effects: () => ["Automatic failover is enabled again."],
  warnings: (cluster) => (cluster.suspectedSince ? ["The primary is suspected: a failover may start at once."] : []),
};

export const BACKUP: Action = {
  label: "Backup",
  route: "/backups",
  choice: {
    field: "type",
    label: "Type",
    options: () => [
      ["incr", "Incremental"],
      ["diff", "Differential"],
      ["full", "Full"],
    ],
  },
  effects: ({ leader }) => [`pgBackRest backs up ${leader ?? "the primary"}. The cluster stays online.`],
};

export const restart = (instance: string): Action => ({
  label: "Restart",
  route: "/instances/{id}/restart",
  instance,
  effects: () => [`PostgreSQL on ${instance} is restarted and keeps its role. Its connections are closed.`],
  warnings: (cluster) =>
    instance === cluster.leader
      ? [`${instance} is the primary: the cluster accepts no writes until it is back.`]
      : ifLastReplica(cluster, instance),
});

export const reinit = (instance: string): Action => ({
  label: "Reinit",
  route: "/instances/{id}/reinit",
  instance,
  destructive: true,
  effects: () => [
    `The data directory of ${instance} is replaced with a new base backup. It serves no reads until it has caught up.`,
  ],
  warnings: (cluster) => ifLastReplica(cluster, instance),
});

export const abort = (operation: RunningOperation, exit: OperationExit): Action => ({
  label: exit.abort?.force ? "Force" : "Abort",
  route: "/abort",
  body: exit.abort,
  destructive: exit.abort?.force,
  effects: () => [`This ends ${operation.description}, and loses ${exit.loses}.`],
});

export type Outcome = "running" | "completed" | "failed" | "unknown";

/**
 * How an operation stands.
 *
 * @param lines the events since the command
 * @param started the cluster's sequence number after the command
 */
export function outcomeOf(operation: string, started: number, lines: HistoryLine[], cluster: Cluster): Outcome {
  const own = lines.filter((line) => line.operation === operation);
  if (own.some(({ type }) => /-(failed|abandoned)$/.test(type))) return "failed";
  if (own.some(({ type }) => type.endsWith("-completed"))) return "completed";
  const allRead = cluster.sequence >= started && (lines.at(-1)?.sequence ?? 0) >= cluster.sequence;
  return allRead && !cluster.operations.some(({ id }) => id === operation) ? "unknown" : "running";
}
