import { useId, useState } from "react";
import { type ApiError, asApiError, clusterPath, post } from "../api/client";
import { useResource } from "../api/resource";
import type { Answer, Cluster, Preview } from "../api/types";
import { Loaded, Notice } from "../parts/common";
import { DecisionView } from "../parts/DecisionView";
import type { Action } from "./actions";
import { OUTDATED, problemOf } from "./outcome";
import { PlanView, usePlan } from "./plan";

interface Props {
  action: Action;
  cluster: Cluster;
  stale: boolean;
  onSent: (answer: Promise<Answer>) => void;
  onClose: () => void;
}

/** Shows the plan of a command, and sends the command only for the cluster that the plan was made for. */
export function Confirmation({ action, cluster, stale, onSent, onClose }: Props) {
  // The preview and the command both refer to this version of the cluster.
  const [reviewed, setReviewed] = useState(cluster);
  const [firstPrimary] = useState(cluster.leader);
  const options = action.choice?.options(reviewed) ?? [];
  const [choice, setChoice] = useState(options[0]?.[0] ?? "");
  const [reason, setReason] = useState("");
  const [typed, setTyped] = useState("");
  const [sending, setSending] = useState(false);
  const [problem, setProblem] = useState<ApiError>();

  const offered = !action.choice || options.some(([value]) => value === choice);
  const fields = action.choice && choice ? { [action.choice.field]: choice } : {};
  const previewPath = action.decision && offered ? clusterPath(cluster.name, action.decision, fields) : undefined;
  const preview = useResource<Preview>(previewPath, { version: reviewed });
  const { session } = action;
  const route = action.route
    .replace("{id}", encodeURIComponent(action.instance ?? ""))
    .replace("{pid}", String(session?.pid));
  // Names the previewed candidate, since the most advanced replica can change without an event.
  const target = preview.data?.decision.target;
  // A preview names none while another switchover runs.
  const [lastTarget, setLastTarget] = useState<string>();
  if (target && target !== lastTarget) setLastTarget(target);
  const body = action.choice && target ? { [action.choice.field]: target } : (action.body ?? fields);
  const previewed = !action.decision || (preview.data?.accepted && !preview.error);
  const planPath = previewed ? clusterPath(cluster.name, route, { dryRun: "true" }) : undefined;
  const { plan, plannedAt, refusal } = usePlan(planPath, body, reviewed);
  const harms = plan?.harms.map(({ id }) => id) ?? [];
  const name = String(session?.pid ?? action.instance ?? cluster.name);
  const destructive = action.destructive || harms.length > 0;
  const confirmed = !destructive || typed.trim() === name;
  const changed = cluster.sequence !== reviewed.sequence;
  const outdated = problem?.status === OUTDATED;

  // The plan is bound to whatever the session did when it was made. Only a later reading proves that this is what is shown.
  const unverified = session && plannedAt !== undefined && (session.readAt ?? 0) <= plannedAt;
  const obstacle = session?.obstacle ?? (unverified ? "Reading the session again…" : undefined);

  const choose = (value: string) => {
    setLastTarget(undefined);
    setChoice(value);
  };

  const refresh = () => {
    // A successor that has become the primary is not replaced by the next best: the switchover may have been done already.
    if (lastTarget && lastTarget === cluster.leader) setChoice(lastTarget);
    // What an exit loses depends on the phase of its operation.
    if (action.body) setTyped("");
    setProblem(undefined);
    setReviewed({ ...cluster });
  };

  const submit = (event: React.FormEvent) => {
    event.preventDefault();
    setSending(true);
    setProblem(undefined);
    const conditions = { "If-Match": `"${reviewed.sequence}"`, "Agreed-Harms": harms.join(",") || "none" };
    const answer = post<Answer>(clusterPath(cluster.name, route, { reason: reason.trim() }), body, conditions);
    answer.catch((failure: unknown) => {
      setProblem(asApiError(failure));
      setSending(false);
    });
    onSent(answer);
  };

  return (
    <form className="stack" onSubmit={submit}>
      {reviewed.leader !== firstPrimary && (
        <Notice tone="warning">
          The primary is now {reviewed.leader}. It was {firstPrimary ?? "none"} when you opened this dialog.
        </Notice>
      )}
      {action.choice && <Choice label={action.choice.label} options={options} value={choice} onChange={choose} />}
      {session?.view}
      <section className="preview stack tight" aria-label="Preview">
        <h3>Preview</h3>
        {!offered && <Notice tone="critical">{choice} is no longer a replica. Choose another, or cancel.</Notice>}
        {previewPath && <Loaded from={preview}>{({ decision }) => <DecisionView decision={decision} />}</Loaded>}
        {plan && <PlanView plan={plan} />}
        {refusal && <Notice tone="critical">{refusal}</Notice>}
      </section>
      <label>
        Reason (optional, recorded in the journal)
        <input value={reason} maxLength={500} onChange={(event) => setReason(event.target.value)} />
      </label>
      {destructive && <TypedName name={name} typed={typed} onChange={setTyped} />}
      {obstacle && !sending && <Notice tone="warning">{obstacle}</Notice>}
      {problem && <Notice tone="critical">{problemOf(problem)}</Notice>}
      {changed && !sending && !outdated && (
        <Notice tone="warning">The cluster has new events since this preview.</Notice>
      )}
      <div className="row end">
        <button type="button" onClick={onClose}>
          {sending || session ? "Close" : "Cancel"}
        </button>
        {(changed || refusal || problem || preview.data?.accepted === false) && !sending && (
          <button type="button" onClick={refresh}>
            Refresh preview
          </button>
        )}
        <button
          className={destructive ? "danger" : "primary"}
          disabled={stale || changed || outdated || sending || !plan || !confirmed || obstacle !== undefined}
        >
          {sending ? "Sending…" : `Confirm ${action.label.toLowerCase()}`}
        </button>
      </div>
    </form>
  );
}

interface ChoiceProps {
  label: string;
  options: [value: string, label: string][];
  value: string;
  onChange: (value: string) => void;
}

/** A value that is no longer among the options stays selected, so that only the user replaces it. */
function Choice({ label, options, value, onChange }: ChoiceProps) {
  return (
    <label>
      {label}
      <select value={value} onChange={(event) => onChange(event.target.value)}>
        {!options.some(([offered]) => offered === value) && <option disabled>{value}</option>}
        {options.map(([offered, text]) => (
          <option key={offered} value={offered}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

function TypedName({ name, typed, onChange }: { name: string; typed: string; onChange: (typed: string) => void }) {
  const hint = useId();
  const wrong = typed !== "" && typed.trim() !== name;
  return (
    <div className="stack tight">
      <label>
        Type {name} to confirm
        <input
          value={typed}
          autoComplete="off"
          autoCapitalize="none"
          spellCheck={false}
          aria-invalid={wrong}
          aria-describedby={hint}
          onChange={(event) => onChange(event.target.value)}
        />
      </label>
      <p id={hint} className="hint warning" aria-live="polite">
        {wrong && `This does not match ${name}.`}
      </p>
    </div>
  );
}
