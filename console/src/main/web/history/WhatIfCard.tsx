import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Decision, Explanation, Incident, WhatIf } from "../api/types";
import { Card, Loaded, Notice } from "../parts/common";
import { DecisionView } from "../parts/DecisionView";
import { capitalized } from "../parts/format";
import { setQuery, useLocation } from "../shell/location";

const RESULTS = { same: "ok", different: "warning", unanswerable: "neutral" } as const;

interface Props {
  cluster: string;
  incident: Incident;
  decisions: Decision[];
}

export function WhatIfCard({ cluster, incident, decisions }: Props) {
  const changes = useLocation().query.get("what_if") ?? "";
  const path = changes ? clusterPath(cluster, "/explain", { event: incident.id, what_if: changes }) : undefined;
  const answer = useResource<Explanation>(path, { version: incident.last_sequence });
  const chosen = decisions.flatMap((decision) => decision.candidates).find(({ verdict }) => verdict === "chosen");
  const examples = ["pg_rpo=64KB", "pg_rto=60", ...(chosen ? [`${chosen.instance}.nofailover=true`] : [])];
  const submit = (event: React.FormEvent<HTMLFormElement>) => {
    event.preventDefault();
    setQuery({ what_if: String(new FormData(event.currentTarget).get("changes")).trim() });
  };
  return (
    <Card title="What if">
      <p className="muted">Repeats the decisions on their recorded inputs with other settings. Nothing is changed.</p>
      <form className="row bottom" onSubmit={submit}>
        <label className="grow">
          Settings, separated by commas
          <input key={changes} name="changes" defaultValue={changes} spellCheck={false} autoComplete="off" />
        </label>
        <button className="primary">Evaluate</button>
      </form>
      <div className="row">
        {examples.map((example) => (
          <button key={example} className="mono" onClick={() => setQuery({ what_if: example })}>
            {example}
          </button>
        ))}
      </div>
      <div className="stack" aria-live="polite">
        {path && <Loaded from={answer}>{({ what_if }) => what_if && <Result whatIf={what_if} />}</Loaded>}
      </div>
    </Card>
  );
}

function Result({ whatIf }: { whatIf: WhatIf }) {
  return (
    <>
      <Notice tone={RESULTS[whatIf.result]}>{capitalized(whatIf.summary)}</Notice>
      {whatIf.decisions.map((rerun, index) => (
        <div key={index} className="decision stack tight">
          <h3>
            Event {rerun.sequence}: {rerun.result}
          </h3>
          <p>Recorded: {rerun.recorded}</p>
          {rerun.reason && <p>{capitalized(rerun.reason)}</p>}
          {rerun.result === "different" && rerun.decision && (
            <DecisionView decision={{ ...rerun.decision, evidence: [] }} />
          )}
        </div>
      ))}
      {whatIf.notes.map((note) => (
        <p key={note} className="muted">
          {capitalized(note)}
        </p>
      ))}
    </>
  );
}
