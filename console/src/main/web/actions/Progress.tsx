import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Answer, Cluster, HistoryLine } from "../api/types";
import { Loaded, Notice } from "../parts/common";
import { EventList } from "../parts/EventList";
import { outcomeOf } from "./actions";

const OUTCOMES = {
  running: ["neutral", "In progress. It continues on the server if you close this dialog."],
  completed: ["ok", "Completed."],
  failed: ["critical", "Failed; the events below give the reason."],
  unknown: ["warning", "No longer in progress, and no event reports its outcome. Check the history."],
} as const;

export function Progress({ cluster, answer, onClose }: { cluster: Cluster; answer: Answer; onClose: () => void }) {
  const from = answer.events[0]?.sequence ?? answer.sequence + 1;
  const lines = useResource<HistoryLine[]>(clusterPath(cluster.name, "/history", { from }), {
    version: cluster.sequence,
  });
  const { operation } = answer;
  // Until the page shows what the command has done, the next dialog would review an outdated cluster.
  const recorded = cluster.sequence >= answer.sequence ? "completed" : "running";
  const outcome = operation ? outcomeOf(operation, answer.sequence, lines.data ?? [], cluster) : recorded;
  const [tone, text] = OUTCOMES[outcome];
  const instance = cluster.operations.find(({ id }) => id === operation)?.instance;
  const row = cluster.rows.find((candidate) => candidate.instance === instance);
  return (
    <>
      <div role="status">
        <Notice tone={tone}>{text}</Notice>
      </div>
      {outcome === "running" && <progress aria-label="In progress" />}
      {row && (
        <p>
          {row.instance}: {row.state} {row.note && `(${row.note})`}
        </p>
      )}
      {answer.warning && <Notice tone="warning">{answer.warning}</Notice>}
      <Loaded from={lines}>{(all) => <EventList cluster={cluster.name} lines={all} />}</Loaded>
      <div className="row end">
        <button autoFocus onClick={onClose}>
          Close
        </button>
      </div>
    </>
  );
}
