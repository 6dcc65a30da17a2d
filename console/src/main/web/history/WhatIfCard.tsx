import { useState } from "react";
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
  // What is being typed. It gives way when an example or a link changes the settings.
  const [draft, setDraft] = useState<{ text: string; over: string }>();
  const text = draft?.over === changes ? draft.text : changes;
  const evaluate = (settings: string) => {
    setDraft(undefined);
    setQuery({ what_if: settings });
  };
  const submit = (event: React.FormEvent) => {
    event.preventDefault();
    evaluate(text.trim());
  };
  return (
    <Card title="What if">
      <p className="muted">Repeats the decisions on their recorded inputs with other settings. Nothing is changed.</p>
      <form className="row bottom" onSubmit={submit}>
        <label className="grow">
          Settings, separated by commas
          <input
            value={text}
            spellCheck={false}
            autoComplete="off"
            autoCapitalize="none"
            onChange={(event) => setDraft({ text: event.target.value, over: changes })}
          />
        </label>
        <button className="primary">Evaluate</button>
      </form>
      <div className="row">
        {examples.map((example) => (
          <button key={example} className="mono" onClick={() => evaluate(example)}>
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
      <p>
        With <code>{whatIf.changes.join(", ")}</code>:
      </p>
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
