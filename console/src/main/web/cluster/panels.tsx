import { useRef, useState } from "react";
import { clusterPath } from "../api/client";
import { type Resource, useResource } from "../api/resource";
import type { Backup, Cluster, InstanceDetails, ReplayedDatabaseSpec, Risk, Service } from "../api/types";
import { Badge, Card, Loaded, Notice, Table } from "../parts/common";
import { bytes, dateTime, seconds } from "../parts/format";
import { connectionString } from "./connection";

export function Services({ cluster, database }: { cluster: Cluster; database?: ReplayedDatabaseSpec }) {
  const path = clusterPath(cluster.name, "/services");
  const services = useResource<Service[]>(path, { everyMs: 3000, version: cluster.sequence });
  const hosts = cluster.rows.map((row) => row.host);
  return (
    <Card title="Services">
      <Loaded from={services}>
        {(all) =>
          all.length === 0 ? (
            <p className="muted">No services are declared.</p>
          ) : (
            <Table columns={["Service", "Routes to", "Connection string"]}>
              {all.map(({ service, port, leads_to }) => (
                <tr key={service}>
                  <th scope="row">{service}</th>
                  <td>{leads_to.join(", ") || <Badge tone="critical">no instance</Badge>}</td>
                  <td>
                    <Copyable text={connectionString(hosts, port, database)} what={service} />
                  </td>
                </tr>
              ))}
            </Table>
          )
        }
      </Loaded>
    </Card>
  );
}

/** Browsers offer the clipboard only over HTTPS and on loopback; elsewhere the button selects the text. */
function Copyable({ text, what }: { text: string; what: string }) {
  const code = useRef<HTMLElement>(null);
  const [label, setLabel] = useState("Copy");
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setLabel("Copied");
    } catch {
      if (code.current) getSelection()?.selectAllChildren(code.current);
      setLabel("Selected");
    }
  };
  return (
    <div className="copyable">
      <code ref={code}>{text}</code>
      <button aria-label={`${label}: ${what}`} onClick={copy} onBlur={() => setLabel("Copy")}>
        {label}
      </button>
    </div>
  );
}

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

export function Backups({ cluster }: { cluster: Cluster }) {
  const path = clusterPath(cluster.name, "/backups");
  const backups = useResource<Backup[]>(path, { everyMs: 10_000, version: cluster.sequence });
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
