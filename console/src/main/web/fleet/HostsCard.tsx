import { useResource } from "../api/resource";
import type { Hosts } from "../api/types";
import { Badge, Card, Notice, Table } from "../parts/common";
import { capitalized, words } from "../parts/format";
import { clusterLink } from "../shell/location";
import { hostWork } from "./hosts";

const MOST_ROWS = 20;

/** Shown only while hosts are drained, are under maintenance or differ. */
export function HostsCard() {
  // Each request probes every member of every etcd.
  const { data, error } = useResource<Hosts>("hosts", { everyMs: 15_000 });
  const { operations, shown } = hostWork(data?.hosts ?? []);
  if (shown.length === 0) return null;
  return (
    <Card title="Hosts">
      {error && <Notice tone="warning">Not current: {error.message}</Notice>}
      {operations.map(({ id, kind, done, total }) => (
        <p key={id}>
          {capitalized(words(kind))}: {done} of {total} done
        </p>
      ))}
      <Table columns={["Host", "Cluster", "Instance", "Phase", "Details"]}>
        {shown.slice(0, MOST_ROWS).map((host) => (
          <tr key={host.instance}>
            <th scope="row">{host.host}</th>
            <td>
              <a href={clusterLink(host.cluster)}>{host.cluster}</a>
            </td>
            <td className="nowrap">{host.instance}</td>
            <td>{host.phase ?? "–"}</td>
            <td>
              {host.failure && (
                <div>
                  <Badge tone="critical">failed</Badge> {host.failure}
                </div>
              )}
              {host.obstacle && (
                <div>
                  <Badge tone="neutral">waits</Badge> {host.obstacle}
                </div>
              )}
              {host.differs && (
                <div>
                  <Badge tone="warning">differs</Badge> {host.differs}
                </div>
              )}
            </td>
          </tr>
        ))}
      </Table>
      {shown.length > MOST_ROWS && (
        <p className="muted">
          <code>matriarch host list</code> shows {shown.length - MOST_ROWS} more.
        </p>
      )}
    </Card>
  );
}
