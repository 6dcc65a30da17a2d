import type { ReactNode } from "react";
import type { Answer, Backup, Cluster, Import, OperationExit } from "../api/types";
import { toneOf } from "../fleet/health";
import { plainLine } from "../parts/text";

/** What the page behind a dialog shows. */
export interface Shown {
  cluster: Cluster;
  backups?: Backup[];
}

/** A command that the console offers. */
export interface Action {
  label: string;
  /** Below /v1/clusters/{name}, as in openapi.json. */
  route: string;
  instance?: string;
  /** The database whose import it acts on. */
  imported?: string;
  /** The session on that instance. */
  session?: {
    pid: number;
    view?: ReactNode;
    /** Why the command cannot be confirmed, according to the last reading. */
    obstacle?: string;
    /** When that reading began, by `performance.now()`. */
    readAt?: number;
  };
  /** The fixed fields of the request. */
  body?: object;
  /** A field of the request that the user chooses; the first option is the default, and "" leaves the field out. */
  choice?: { field: string; label: string; options: (cluster: Cluster) => [value: string, label: string][] };
  /** The route that shows how the server chooses its candidate, if it does. */
  decision?: string;
  /** The user must type the process ID, or the name of the instance or else the cluster. A plan with a harm requires that too. */
  destructive?: boolean;
  /** What the page lacks of the result, if anything. An agent reports the end of a task before it reports its effect. */
  awaited?: (shown: Shown, answer: Answer) => string | undefined;
}

/** What the command acts on, unless that is the cluster. */
export const subjectOf = ({ instance, session, imported }: Action) =>
  session ? `session ${session.pid} on ${instance}` : imported ? `the import of ${plainLine(imported)}` : instance;

const replicas = (cluster: Cluster) => cluster.rows.filter((row) => row.instance !== cluster.leader);

const healthOfInstance =
  (instance: string) =>
  ({ cluster }: Shown) => {
    const row = cluster.rows.find((candidate) => candidate.instance === instance);
    return row && toneOf(row) !== "ok" ? `${instance} to be healthy (now: ${row.state})` : undefined;
  };

/** Goes by a backup's end: its start is in whole seconds and by another host's clock, so it can precede the command. */
function newBackup({ backups }: Shown, { events: [started] }: Answer) {
  const isListed = !started || backups?.some(({ ended_at }) => Date.parse(ended_at) >= Date.parse(started.at));
  return isListed ? undefined : "the agent to list the backup";
}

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
  awaited: newBackup,
};

export const restart = (instance: string): Action => ({
  label: "Restart",
  route: "/instances/{id}/restart",
  instance,
  awaited: healthOfInstance(instance),
});

export const reinit = (instance: string): Action => ({
  label: "Reinit",
  route: "/instances/{id}/reinit",
  instance,
  destructive: true,
  awaited: healthOfInstance(instance),
});

/** The commands that its phase allows. Its abort is an exit of its operation. */
export function importActions({ phase, database }: Import): Action[] {
  const labels = phase === "following" ? ["Verify", "Switch"] : phase === "switched" ? ["Finish"] : [];
  return labels.map((label) => ({
    label,
    route: `/imports/${label.toLowerCase()}`,
    imported: database,
    body: { database },
  }));
}

export const abort = (exit: OperationExit): Action => ({
  label: exit.abort?.force ? "Force" : "Abort",
  route: "/abort",
  body: exit.abort,
  destructive: exit.abort?.force,
});
