import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, Incident, Sla } from "../api/types";
import type { Tone } from "../fleet/health";
import { Badge, Figure, Loaded, Table } from "../parts/common";
import { dateTime, seconds, words } from "../parts/format";
import { clusterLink } from "../shell/location";

export function toneOfIncident({ kind, outcome }: Incident): Tone {
  if (kind === "commit-wait" || kind === "writes-refused" || outcome === "rolled-back") return "critical";
  if (kind === "site-fence" || kind === "site-promotion") return "critical";
  if (kind === "failure" || kind === "manual-failover") return outcome === "recovered" ? "warning" : "critical";
  return outcome === "aborted" || outcome === "interrupted" ? "warning" : "neutral";
}

export const outageOf = ({ outage }: Incident) => seconds(outage.seconds) + (outage.confirmed ? "" : " (unconfirmed)");

export function Availability({ cluster }: { cluster: Cluster }) {
  const sla = useResource<Sla>(clusterPath(cluster.name, "/sla"), { everyMs: 30_000, version: cluster.sequence });
  return (
    <Loaded from={sla}>
      {({ availability_percent: percent, ...totals }) => (
        <dl className="figures">
          <Figure label="Write availability" note={`since ${dateTime(totals.since)}`}>
            {percent === undefined ? "–" : `${Math.floor(percent * 1000) / 1000} %`}
          </Figure>
          <Figure label="Unplanned outage">{seconds(totals.unplanned_seconds)}</Figure>
          <Figure label="Planned outage">{seconds(totals.planned_seconds)}</Figure>
          <Figure label="Over pg_rto">{totals.rto_breaches}</Figure>
          <Figure label="Over pg_rpo" note={totals.rpo_unknown > 0 && `${totals.rpo_unknown} unknown`}>
            {totals.rpo_breaches}
          </Figure>
        </dl>
      )}
    </Loaded>
  );
}

export function IncidentTable({ cluster, incidents }: { cluster: string; incidents: Incident[] }) {
  if (incidents.length === 0) return <p className="muted">No incidents.</p>;
  return (
    <Table columns={["Started", "Kind", "Outcome", "Outage", "Summary"]}>
      {incidents.map((incident) => (
        <tr key={incident.id}>
          <th scope="row">
            <a href={clusterLink(cluster, `/incidents/${incident.id}`)}>{dateTime(incident.started_at)}</a>
          </th>
          <td>
            <Badge tone={toneOfIncident(incident)}>{words(incident.kind)}</Badge>
          </td>
          <td className="nowrap">{words(incident.outcome)}</td>
          <td className="nowrap">{outageOf(incident)}</td>
          <td>
            {incident.summary} {incident.requested && <span className="muted">({incident.requested})</span>}
          </td>
        </tr>
      ))}
    </Table>
  );
}
