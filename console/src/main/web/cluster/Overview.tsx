import type { ReactNode } from "react";
import { type Action, reinit, restart } from "../actions/actions";
import { clusterPath } from "../api/client";
import { useResource, useStale } from "../api/resource";
import type { Cluster, HistoryLine, InstanceDetails, Risk, State } from "../api/types";
import { RISK_TONES, toneOf } from "../fleet/health";
import { Badge, Card, Figure, Loaded, Notice, Table } from "../parts/common";
import { EventList } from "../parts/EventList";
import { bytes, seconds } from "../parts/format";
import { clusterLink } from "../shell/location";
import { liveNodes } from "./drawing";
import { type LagSample, WINDOW_SECONDS } from "./lag";
import { LagPlot } from "./LagPlot";
import { Operations } from "./Operations";
import { Backups, PendingRestarts, Services, Slots } from "./panels";
import { SiteCard } from "./SiteCard";
import { Topology } from "./Topology";

const RECENT_EVENTS = 6;

interface Props {
  cluster: Cluster;
  samples: LagSample[];
  button: (action: Action) => ReactNode;
}

export function Overview({ cluster, samples, button }: Props) {
  const { name, sequence } = cluster;
  const state = useResource<State>(clusterPath(name, "/state"), { version: sequence }).data?.state;
  const details = useResource<InstanceDetails[]>(clusterPath(name, "/instances"), { everyMs: 5000 });
  const from = Math.max(1, sequence - RECENT_EVENTS + 1);
  const recent = useResource<HistoryLine[]>(clusterPath(name, "/history", { from, limit: RECENT_EVENTS }), {
    version: sequence,
    keepPrevious: true,
  });
  const nodes = liveNodes(cluster, state);
  const { pg_site_hosts: siteHosts, pg_site_peer: sitePeer = "none" } = state?.settings.named ?? {};
  return (
    <>
      <div className="columns">
        <Card title="Topology">
          <Topology nodes={nodes} />
        </Card>
        <RiskCard cluster={cluster} />
      </div>
      <Operations cluster={cluster} button={button} />
      {siteHosts && sitePeer !== "none" && state?.leader && <SiteCard cluster={cluster} />}
      <Card title="Instances">
        <Table columns={["Instance", "Role", "State", "Address", "Timeline", "Lag", "Notes", "Actions"]}>
          {cluster.rows.map((row) => (
            <tr key={row.instance}>
              <th scope="row">{row.instance}</th>
              <td className="nowrap">
                {nodes.find(({ id }) => id === row.instance)?.role}
                {row.offline && ", offline"}
                {row.acknowledgements !== undefined &&
                  (row.acknowledgements === 0 ? ", alone" : `, waits for any ${row.acknowledgements}`)}
              </td>
              <td>
                <Badge tone={toneOf(row)}>{row.state}</Badge>
              </td>
              <td className="mono nowrap">
                {row.host}:{row.port}
              </td>
              <td>{row.timeline ?? "–"}</td>
              <td className="nowrap">{row.role === "leader" ? "–" : bytes(row.lag_bytes)}</td>
              <td className="muted">{row.note}</td>
              <td className="nowrap actions">
                {button(restart(row.instance))} {row.instance !== cluster.leader && button(reinit(row.instance))}
              </td>
            </tr>
          ))}
        </Table>
        {[...new Set(cluster.rows.flatMap((row) => row.advice ?? []))].map((advice) => (
          <p key={advice} className="muted">
            {advice}
          </p>
        ))}
      </Card>
      <div className="columns even">
        <Card
          title="Replication lag"
          aside={<span className="muted">while this page is open, up to {seconds(WINDOW_SECONDS)}</span>}
        >
          <LagPlot instances={cluster.rows.map((row) => row.instance)} samples={samples} />
        </Card>
        <Card title="Recent events" aside={<a href={clusterLink(name, "/history")}>All events and incidents</a>}>
          <Loaded from={recent}>{(lines) => <EventList cluster={name} lines={[...lines].reverse()} />}</Loaded>
        </Card>
      </div>
      <Services cluster={cluster} database={state?.settings.databases[0]} />
      <div className="columns even">
        <Slots details={details} primary={cluster.leader} />
        <PendingRestarts details={details} />
      </div>
      <Backups cluster={cluster} />
    </>
  );
}

function RiskCard({ cluster }: { cluster: Cluster }) {
  const risk = useResource<Risk>(clusterPath(cluster.name, "/risk"), { everyMs: 2000, version: cluster.sequence });
  const level = useStale(risk, 15_000) ? "unknown" : risk.data?.level;
  return (
    <Card title="If the primary failed now" aside={level && <Badge tone={RISK_TONES[level]}>risk: {level}</Badge>}>
      <Loaded from={risk}>
        {(forecast) => (
          <>
            <dl className="figures">
              <Figure label="Successor">{forecast.successor ?? "none"}</Figure>
              <Figure label="Estimated outage" note={`pg_rto ${seconds(forecast.rto_seconds)}`}>
                {seconds(forecast.outage_seconds)}
              </Figure>
              <Figure label="WAL lost" note={`pg_rpo ${bytes(forecast.rpo_bytes)}`}>
                {bytes(forecast.loss_bytes)}
              </Figure>
            </dl>
            {forecast.rpo_bytes === 0 && (
              <p>
                Not counted: commits that a client canceled or made with a lowered synchronous_commit. A forced failover
                can lose more.
              </p>
            )}
            {forecast.loss_notes?.map((note) => (
              <p key={note}>Note: {note}</p>
            ))}
            {forecast.findings.map((finding, index) => (
              <Notice key={index} tone={finding.severity}>
                {finding.message}
              </Notice>
            ))}
            {forecast.level === "ok" && <p className="muted">Nothing would prevent an automatic failover.</p>}
          </>
        )}
      </Loaded>
    </Card>
  );
}
