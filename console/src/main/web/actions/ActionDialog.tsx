import { useEffect, useRef, useState } from "react";
import { asApiError, clusterPath, post } from "../api/client";
import { useResource } from "../api/resource";
import type { Answer, Cluster, Preview } from "../api/types";
import { Loaded, Notice } from "../parts/common";
import { DecisionView } from "../parts/DecisionView";
import type { Action } from "./actions";
import { PlanView, usePlan } from "./plan";
import { Progress } from "./Progress";

interface Props {
  action: Action;
  cluster: Cluster;
  stale: boolean;
  onClose: () => void;
}

/** Preview, confirmation and progress of one command. */
export function ActionDialog({ action, cluster, stale, onClose }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [answer, setAnswer] = useState<Answer>();
  useEffect(() => dialog.current?.showModal(), []);
  const close = () => dialog.current?.close();
  return (
    <dialog ref={dialog} aria-labelledby="action-title" onClose={onClose}>
      <div className="stack">
        <h2 id="action-title">
          {action.label} {action.instance ?? cluster.name}
        </h2>
        {stale && <Notice tone="critical">Stale data: the orchestrator does not answer.</Notice>}
        {answer ? (
          <Progress cluster={cluster} answer={answer} onClose={close} />
        ) : (
          <Confirmation action={action} cluster={cluster} stale={stale} onClose={close} onAccepted={setAnswer} />
        )}
      </div>
    </dialog>
  );
}

function Confirmation({
  action,
  cluster,
  stale,
  onClose,
  onAccepted,
}: Props & { onAccepted: (answer: Answer) => void }) {
  // The preview and the command both refer to this version of the cluster.
  const [reviewed, setReviewed] = useState(cluster);
  const options = action.choice?.options(reviewed) ?? [];
  const [picked, setPicked] = useState("");
  const [reason, setReason] = useState("");
  const [typed, setTyped] = useState("");
  const [sending, setSending] = useState(false);
  const [problem, setProblem] = useState<string>();

  const choice = (options.find(([value]) => value === picked) ?? options[0])?.[0];
  const fields = action.choice && choice ? { [action.choice.field]: choice } : {};
  const preview = useResource<Preview>(action.decision && clusterPath(cluster.name, action.decision, fields), {
    version: reviewed,
  });
  const changed = cluster.sequence !== reviewed.sequence;
  const route = action.route.replace("{id}", encodeURIComponent(action.instance ?? ""));
  // Names the previewed candidate, since the most advanced replica can change without an event.
  const target = preview.data?.decision.target;
  const body = action.choice && target ? { [action.choice.field]: target } : (action.body ?? fields);
  const previewed = !action.decision || (preview.data?.accepted && !preview.error);
  const { plan, refusal } = usePlan(
    previewed ? clusterPath(cluster.name, route, { dryRun: "true" }) : undefined,
    body,
    reviewed,
  );
  const harms = plan?.harms.map(({ id }) => id) ?? [];
  const destructive = action.destructive || harms.length > 0;
  const confirmed = !destructive || typed === (action.instance ?? cluster.name);

  const submit = async (event: React.FormEvent) => {
    event.preventDefault();
    setSending(true);
    setProblem(undefined);
    const conditions = { "If-Match": `"${reviewed.sequence}"`, "Agreed-Harms": harms.join(",") || "none" };
    try {
      onAccepted(await post(clusterPath(cluster.name, route, { reason: reason.trim() }), body, conditions));
    } catch (failure) {
      const { status, message } = asApiError(failure);
      const refused = status !== undefined && status < 500;
      setProblem(refused ? `Refused: ${message}` : `Outcome unknown: ${message}. Check the events before you retry.`);
      setSending(false);
    }
  };

  return (
    <form className="stack" onSubmit={submit}>
      {action.choice && (
        <label>
          {action.choice.label}
          <select value={choice} onChange={(event) => setPicked(event.target.value)}>
            {options.map(([value, label]) => (
              <option key={value} value={value}>
                {label}
              </option>
            ))}
          </select>
        </label>
      )}
      <section className="preview stack tight" aria-label="Preview">
        <h3>Preview</h3>
        {action.decision && <Loaded from={preview}>{({ decision }) => <DecisionView decision={decision} />}</Loaded>}
        {plan && <PlanView plan={plan} />}
        {refusal && <Notice tone="critical">{refusal}</Notice>}
      </section>
      <label>
        Reason (optional, recorded in the journal)
        <input value={reason} maxLength={500} onChange={(event) => setReason(event.target.value)} />
      </label>
      {destructive && (
        <label>
          Type {action.instance ?? cluster.name} to confirm
          <input value={typed} autoComplete="off" onChange={(event) => setTyped(event.target.value)} />
        </label>
      )}
      {problem && <Notice tone="critical">{problem}</Notice>}
      {changed && !sending && <Notice tone="warning">The cluster has new events since this preview.</Notice>}
      <div className="row end">
        <button type="button" onClick={onClose}>
          {sending ? "Close" : "Cancel"}
        </button>
        {(changed || refusal || problem || preview.data?.accepted === false) &&
          !sending &&
          !(changed && action.body) && (
            <button type="button" onClick={() => setReviewed({ ...cluster })}>
              Refresh preview
            </button>
          )}
        <button
          className={destructive ? "danger" : "primary"}
          disabled={stale || changed || sending || !plan || !confirmed}
        >
          {sending ? "Sending…" : `Confirm ${action.label.toLowerCase()}`}
        </button>
      </div>
    </form>
  );
}
