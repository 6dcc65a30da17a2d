import { Fragment, useRef, useState } from "react";
import { clusterPath } from "../api/client";
import { type Resource, useResource } from "../api/resource";
import type { Cluster, ReplayedClusterState, Service, State } from "../api/types";
import { Badge, Card, Loaded, Notice, Table } from "../parts/common";
import { connectionString, takesWrites } from "./connection";

/** @param replayed names the database; without it there is no connection string */
export function Services({ cluster, replayed }: { cluster: Cluster; replayed: Resource<State> }) {
  const path = clusterPath(cluster.name, "/services");
  const services = useResource<Service[]>(path, { everyMs: 3000, version: cluster.sequence });
  const state = replayed.data?.state;
  return (
    <Card title="Services">
      {replayed.error && (
        <Notice tone="warning">
          The connection strings are not {state ? "current" : "available"}: {replayed.error.message}
        </Notice>
      )}
      <Loaded from={services}>
        {(all) =>
          all.length === 0 ? (
            <p className="muted">No services are declared.</p>
          ) : (
            <Table columns={["Service", "Use for", "Routes to", "Connection string"]}>
              {all.map((service) => (
                <ServiceRow key={service.service} service={service} cluster={cluster} state={state} />
              ))}
            </Table>
          )
        }
      </Loaded>
    </Card>
  );
}

function ServiceRow({ service, cluster, state }: { service: Service; cluster: Cluster; state?: ReplayedClusterState }) {
  const hosts = cluster.rows.map((row) => row.host);
  const isStandbyCluster = cluster.rows.some((row) => row.role === "standby_leader");
  const isDirect = cluster.rows.some((row) => row.port === service.destination_port);
  const database = state?.settings.databases.find(({ details }) => !details?.absent);
  return (
    <tr>
      <th scope="row">{service.service}</th>
      <td className="nowrap">
        {takesWrites(service, isStandbyCluster) ? <strong>writes and reads</strong> : "reads only"}
        {isDirect && <div className="muted">without pooling</div>}
      </td>
      <td>{service.leads_to.join(", ") || <Badge tone="critical">no instance</Badge>}</td>
      <td>
        {state ? (
          <Copyable text={connectionString(hosts, service.port, database)} what={service.service} />
        ) : (
          `port ${service.port}`
        )}
      </td>
    </tr>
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
      <code ref={code}>
        {text.split(/(?<=[,?@])/).map((part, index) => (
          <Fragment key={index}>
            {part}
            <wbr />
          </Fragment>
        ))}
      </code>
      <button aria-label={`${label}: ${what}`} onClick={copy} onBlur={() => setLabel("Copy")}>
        {label}
      </button>
    </div>
  );
}
