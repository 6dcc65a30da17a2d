// What became of a command.
import { type ApiError, clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Answer, Cluster, HistoryLine } from "../api/types";

/** The status of a command whose If-Match names an earlier event than the cluster's last. */
export const OUTDATED = 412;

/** Why a command has no answer. */
export function problemOf({ status, message }: ApiError): string {
  if (status === OUTDATED) return "Not started: the cluster has had new events since the preview.";
  if (status !== undefined && status < 500) return `Refused: ${message}`;
  return `Outcome unknown: ${message}. Check the events before you retry.`;
}

/** The events of the command and all later ones. */
export function useEventsSince(answer: Answer, cluster: Cluster | undefined) {
  const from = answer.events[0]?.sequence ?? answer.sequence + 1;
  return useResource<HistoryLine[]>(cluster && clusterPath(cluster.name, "/history", { from }), {
    version: cluster?.sequence,
  });
}

type Accepted = Pick<Answer, "operation" | "sequence">;

export const failureOf = ({ operation }: Accepted, lines: HistoryLine[]) =>
  lines.find((line) => line.operation === operation && /-(failed|abandoned)$/.test(line.type));

const ENDINGS = new Set([
  "major-upgrade-ended",
  "handover-ended",
  "etcd-move-ended",
  "site-switch-ended",
  "import-ended",
]);

/** The last event of an operation that has one type of event for success and failure. Only its text tells which. */
export const endingOf = ({ operation }: Accepted, lines: HistoryLine[]) =>
  lines.find((line) => line.operation === operation && ENDINGS.has(line.type));

export type Outcome = "running" | "completed" | "failed" | "ended" | "unknown";

/**
 * How a command stands. It is running until `cluster` has its last event, or the next dialog would review an outdated cluster.
 *
 * @param lines the events since the command
 */
export function outcomeOf(answer: Accepted, lines: HistoryLine[], cluster: Cluster): Outcome {
  const { operation, sequence } = answer;
  if (operation === undefined) return cluster.sequence >= sequence ? "completed" : "running";
  const ending = endingOf(answer, lines);
  if (ending) return cluster.sequence >= ending.sequence ? "ended" : "running";
  if (failureOf(answer, lines)) return "failed";
  const end = lines.find((line) => line.operation === operation && line.type.endsWith("-completed"));
  if (end) return cluster.sequence >= end.sequence ? "completed" : "running";
  // `cluster.operations` lists no import. Each command that advances one ends with "import-ended".
  if (lines.some((line) => line.operation === operation && line.type === "import-advanced")) return "running";
  const allRead = cluster.sequence >= sequence && (lines.at(-1)?.sequence ?? 0) >= cluster.sequence;
  return allRead && !cluster.operations.some(({ id }) => id === operation) ? "unknown" : "running";
}
