import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, Explanation, Incident, Phase } from "../api/types";
import { Badge, Card, Figure, Loaded, Notice } from "../parts/common";
import { DecisionView, Evidence } from "../parts/DecisionView";
import { EventList } from "../parts/EventList";
import { bytes, capitalized, dateTime, seconds, timeOfDay, words } from "../parts/format";
import { clusterLink } from "../shell/location";
import { outageOf, toneOfIncident } from "./incidents";
import { WhatIfCard } from "./WhatIfCard";

export function IncidentView({ cluster, event }: { cluster: Cluster; event: number }) {
  const { name } = cluster;
  const explanation = useResource<Explanation>(clusterPath(name, "/explain", { event }), { version: cluster.sequence });
  return (
    <Loaded from={explanation}>
      {({ incident, trigger, phases, decisions, quarantine, events, ...rest }) =>
        !incident ? (
          <Notice tone="neutral">The cluster has had no incident.</Notice>
        ) : (
          <>
            <Summary incident={incident} {...rest} />
            {phases.length > 0 && <Waterfall phases={phases} />}
            <div className="columns">
              <Card title="Trigger and decisions">
                {trigger && (
                  <div className="stack tight">
                    <p>{trigger.text}</p>
                    <Evidence facts={trigger.evidence} />
                  </div>
                )}
                {decisions.map((decision, index) => (
                  <div key={index} className="decision stack tight">
                    <h3>Decision at {timeOfDay(decision.at)} UTC</h3>
                    <DecisionView decision={decision} />
                  </div>
                ))}
              </Card>
              <WhatIfCard key={incident.id} cluster={name} incident={incident} decisions={decisions} />
            </div>
            {quarantine.length > 0 && (
              <Card title="Quarantined WAL">
                {quarantine.map((wal) => (
                  <div key={`${wal.instance} ${wal.directory}`} className="stack tight">
                    <p>
                      {wal.instance} keeps it in <code>{wal.directory}</code>. Committed transactions in it:{" "}
                      {wal.transactions ?? "unknown"}.
                    </p>
                    {wal.command && <code>{wal.command}</code>}
                  </div>
                ))}
              </Card>
            )}
            <Card title="Events" aside={<span className="muted">UTC</span>}>
              <EventList cluster={name} lines={events} />
            </Card>
          </>
        )
      }
    </Loaded>
  );
}

type SummaryProps = { incident: Incident } & Pick<Explanation, "cluster" | "why_no_failover" | "notes">;

function Summary({ cluster, incident, why_no_failover, notes }: SummaryProps) {
  const { outage, loss } = incident;
  const rpo = loss.within_rpo === undefined ? "unknown" : loss.within_rpo ? "within pg_rpo" : "over pg_rpo";
  return (
    <Card
      title={`Incident ${incident.id}: ${words(incident.kind)} at ${dateTime(incident.started_at)}`}
      aside={<a href={clusterLink(cluster, "/history", { at: incident.id })}>Show on the timeline</a>}
    >
      <p>
        <Badge tone={toneOfIncident(incident)}>{words(incident.outcome)}</Badge> {incident.summary}
      </p>
      {incident.requested && <p>Requested {incident.requested}</p>}
      <dl className="figures">
        <Figure label="Primary" note={incident.decided_by.length > 0 && `decided by ${incident.decided_by.join(", ")}`}>
          {incident.old_primary}
          {incident.new_primary && ` → ${incident.new_primary}`}
        </Figure>
        <Figure
          label="Outage"
          note={`${outage.within_rto ? "within" : "over"} pg_rto ${seconds(incident.rto_seconds)}`}
        >
          {outageOf(incident)}
        </Figure>
        <Figure label={`Data loss (pg_rpo ${bytes(incident.rpo_bytes)})`} note={loss.text}>
          {rpo}
        </Figure>
      </dl>
      {why_no_failover && <Notice tone="warning">Why there was no failover: {why_no_failover}</Notice>}
      {notes.map((note) => (
        <p key={note} className="muted">
          {capitalized(note)}
        </p>
      ))}
    </Card>
  );
}

function Waterfall({ phases }: { phases: Phase[] }) {
  const start = Math.min(...phases.map((phase) => phase.offset_seconds));
  const total = Math.max(...phases.map((phase) => phase.offset_seconds + phase.seconds)) - start;
  const percent = (part: number) => `${total > 0 ? (100 * part) / total : 0}%`;
  return (
    <Card title="Phases" aside={<span className="muted">{seconds(total)} in all; red counts towards the outage</span>}>
      <ol className="waterfall">
        {phases.map((phase, index) => (
          <li key={index}>
            <span>
              <strong>{words(phase.name)}</strong> <span className="muted">{phase.description}</span>
            </span>
            <span className="track" role="img" aria-label={phase.outage ? "outage" : "no outage"}>
              <span
                className={phase.outage ? "critical" : "neutral"}
                style={{ left: percent(phase.offset_seconds - start), width: percent(phase.seconds) }}
              />
            </span>
            <span className="duration">{seconds(phase.seconds)}</span>
          </li>
        ))}
      </ol>
    </Card>
  );
}
