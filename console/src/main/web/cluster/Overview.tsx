import type { ReactNode } from "react";
import { type Action, reinit, restart } from "../actions/actions";
import { clusterPath } from "../api/client";
import { type Resource, useResource } from "../api/resource";
import type { Backup, Cluster, HistoryLine, InstanceDetails, State } from "../api/types";
import { toneOf } from "../fleet/health";
import { Badge, Card, Loaded, Table } from "../parts/common";
import { EventList } from "../parts/EventList";
import { bytes, seconds } from "../parts/format";
import { clusterLink } from "../shell/location";
import { liveNodes } from "./drawing";
import { type LagSample, WINDOW_SECONDS } from "./lag";
import { LagPlot } from "./LagPlot";
import { Operations } from "./Operations";
import { Backups, PendingRestarts, Slots } from "./panels";
import { RiskCard } from "./RiskCard";
import { Services } from "./Services";
import { SiteCard } from "./SiteCard";
import { Topology } from "./Topology";

const RECENT_EVENTS = 6;

interface Props {
  cluster: Cluster;
  samples: LagSample[];
  backups: Resource<Backup[]>;
  button: (action: Action) => ReactNode;
}

export function Overview({ cluster, samples, backups, button }: Props) {
  const { name, sequence } = cluster;
  const replayed = useResource<State>(clusterPath(name, "/state"), { version: sequence });
  const state = replayed.data?.state;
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
      <Services cluster={cluster} replayed={replayed} />
      <div className="columns even">
        <Slots details={details} primary={cluster.leader} />
        <PendingRestarts details={details} />
      </div>
      <Backups cluster={cluster} backups={backups} />
    </>
  );
}
