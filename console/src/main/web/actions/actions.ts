import type { Cluster, HistoryLine, OperationExit } from "../api/types";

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
  /** The route that shows how the server chooses its candidate, if it does. */
  decision?: string;
  /** The user must type the name of the instance, or else of the cluster. A plan with a harm requires that too. */
  destructive?: boolean;
}

const replicas = (cluster: Cluster) => cluster.rows.filter((row) => row.instance !== cluster.leader);

export const SWITCHOVER: Action = {
  label: "Switchover",
  route: "/switchover",
  decision: "/preview/switchover",
  choice: {
    field: "candidate",
    label: "Replica to promote",
    options: (cluster) => [
      ["", "The most advanced eligible replica"],
      ...replicas(cluster).map(({ instance }): [string, string] => [instance, instance]),
    ],
  },
};

export const PAUSE: Action = {
  label: "Pause",
  route: "/pause",
};

export const RESUME: Action = {
  label: "Resume",
  route: "/resume",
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
};

export const restart = (instance: string): Action => ({
  label: "Restart",
  route: "/instances/{id}/restart",
  instance,
});

export const reinit = (instance: string): Action => ({
  label: "Reinit",
  route: "/instances/{id}/reinit",
  instance,
  destructive: true,
});

export const abort = (exit: OperationExit): Action => ({
  label: exit.abort?.force ? "Force" : "Abort",
  route: "/abort",
  body: exit.abort,
  destructive: exit.abort?.force,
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
  const end = own.find(({ type }) => type.endsWith("-completed"));
  if (end) return cluster.sequence >= end.sequence ? "completed" : "running";
  const allRead = cluster.sequence >= started && (lines.at(-1)?.sequence ?? 0) >= cluster.sequence;
  return allRead && !cluster.operations.some(({ id }) => id === operation) ? "unknown" : "running";
}
