import { clusterPath } from "../api/client";
import { type Resource, useResource } from "../api/resource";
import type { Backup, Cluster, InstanceDetails, Risk } from "../api/types";
import { Badge, Card, Loaded, Notice, Table } from "../parts/common";
import { bytes, dateTime, seconds } from "../parts/format";

function Unreported({ instances }: { instances: InstanceDetails[] }) {
  const silent = instances.filter(({ reported }) => !reported).map(({ instance }) => instance);
  return silent.length > 0 && <p className="muted">No report from {silent.join(", ")}.</p>;
}

export function Slots({ details, primary }: { details: Resource<InstanceDetails[]>; primary?: string }) {
  return (
    <Card title="Replication slots of applications">
      <Loaded from={details}>
        {(instances) => (
          <>
            {instances.some(({ slots }) => slots.length > 0) ? (
              <Table columns={["Slot", "Instance", "State"]}>
                {instances.flatMap(({ instance, slots }) =>
                  slots.map(({ name, ready, reason }) => (
                    <tr key={`${instance} ${name}`}>
                      <th scope="row">{name}</th>
                      <td className="nowrap">{instance}</td>
                      <td>
                        <Badge tone={ready ? "ok" : "warning"}>
                          {instance === primary ? "on the primary" : ready ? "ready for a switchover" : "not ready"}
                        </Badge>{" "}
                        {reason}
                      </td>
                    </tr>
                  )),
                )}
              </Table>
            ) : (
              <p className="muted">None.</p>
            )}
            {instances.flatMap(({ instance, slot_warnings }) =>
              slot_warnings.map((warning) => (
                <Notice key={`${instance} ${warning}`} tone="warning">
                  {instance}: {warning}
                </Notice>
              )),
            )}
            <Unreported instances={instances} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

export function PendingRestarts({ details }: { details: Resource<InstanceDetails[]> }) {
  return (
    <Card title="Pending restarts">
      <Loaded from={details}>
        {(instances) => (
          <>
            {instances.some(({ pending_restart }) => pending_restart.length > 0) ? (
              <Table columns={["Instance", "Parameter", "Value in force"]}>
                {instances.flatMap(({ instance, pending_restart }) =>
                  pending_restart.map(({ parameter, value }) => (
                    <tr key={`${instance} ${parameter}`}>
                      <th scope="row">{instance}</th>
                      <td className="mono">{parameter}</td>
                      <td className="mono">{value}</td>
                    </tr>
                  )),
                )}
              </Table>
            ) : (
              <p className="muted">None.</p>
            )}
            <Unreported instances={instances} />
          </>
        )}
      </Loaded>
    </Card>
  );
}

function LastProof({ cluster }: { cluster: Cluster }) {
  const risk = useResource<Risk>(clusterPath(cluster.name, "/risk"), { everyMs: 10_000 }).data;
  if (risk === undefined || risk.level === "unknown") return null;
  const proof = risk.last_proof;
  return proof === undefined ? (
    <p className="muted">No restore drill has passed yet.</p>
  ) : (
    <p>
      Last passed drill: {dateTime(proof.at)}, {seconds(proof.age_seconds)} ago. Backup {proof.backup} (
      {bytes(proof.bytes)}) was restored in {seconds(proof.restore_seconds)}.
    </p>
  );
}

export function Backups({ cluster, backups }: { cluster: Cluster; backups: Resource<Backup[]> }) {
  return (
    <Card title="Backups">
      <LastProof cluster={cluster} />
      <Loaded from={backups}>
        {(all) =>
          all.length === 0 ? (
            <p className="muted">The agents report no backups.</p>
          ) : (
            <Table columns={["Label", "Type", "Finished", "Database size", "Stored", "Reported by"]}>
              {[...all].reverse().map((backup) => (
                <tr key={`${backup.instance} ${backup.label}`}>
                  <th scope="row">{backup.label}</th>
                  <td>{backup.type}</td>
                  <td>{dateTime(backup.ended_at)}</td>
                  <td>{bytes(backup.bytes)}</td>
                  <td>{bytes(backup.stored_bytes)}</td>
                  <td>{backup.instance}</td>
                </tr>
              ))}
            </Table>
          )
        }
      </Loaded>
    </Card>
  );
}
