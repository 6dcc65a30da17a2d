import { useEffect } from "react";
import type { Answer, Cluster } from "../api/types";
import { Loaded, Notice } from "../parts/common";
import { EventList } from "../parts/EventList";
import { endingOf, outcomeOf, useEventsSince } from "./outcome";

const OUTCOMES = {
  running: ["neutral", "In progress. It continues on the server if you close this dialog."],
  completed: ["ok", "Completed."],
  failed: ["critical", "Failed; the events below give the reason."],
  unknown: ["warning", "No longer in progress, and no event reports its outcome. Check the history."],
} as const;

interface Props {
  cluster: Cluster;
  answer: Answer;
  /** What the page does not show of the command's result yet. */
  awaited?: string;
  /** Called when the dialog shows how the operation has ended. */
  onEnded: () => void;
  onClose: () => void;
}

export function Progress({ cluster, answer, awaited, onEnded, onClose }: Props) {
  const lines = useEventsSince(answer, cluster);
  const outcome = outcomeOf(answer, lines.data ?? [], cluster);
  useEffect(() => {
    if (outcome !== "running") onEnded();
  }, [outcome, onEnded]);
  const settling = outcome === "completed" && awaited !== undefined;
  const [tone, text] = settling
    ? (["neutral", `The task has ended. Waiting for ${awaited}.`] as const)
    : outcome === "ended"
      ? (["warning", `Ended: ${endingOf(answer, lines.data ?? [])?.text}`] as const)
      : OUTCOMES[outcome];
  const instance = cluster.operations.find(({ id }) => id === answer.operation)?.instance;
  const row = cluster.rows.find((candidate) => candidate.instance === instance);
  return (
    <>
      <div role="status">
        <Notice tone={tone}>{text}</Notice>
      </div>
      {(outcome === "running" || settling) && <progress aria-label="In progress" />}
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
