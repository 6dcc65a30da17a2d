import type { ReactNode } from "react";
import { abort, type Action } from "../actions/actions";
import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, RunningOperations } from "../api/types";
import { Badge, Card, Table } from "../parts/common";
import { capitalized, dateTime, seconds, words } from "../parts/format";
import { ImportCards } from "./ImportCards";

/** Shown only while an operation runs. */
export function Operations({ cluster, button }: { cluster: Cluster; button: (action: Action) => ReactNode }) {
  const { data } = useResource<RunningOperations>(clusterPath(cluster.name, "/operations"), {
    everyMs: 2000,
    version: cluster.sequence,
  });
  if (!data?.operations.length) return null;
  return (
    <>
      <OperationsCard operations={data.operations} button={button} />
      {data.operations.some(({ kind }) => kind === "import") && <ImportCards cluster={cluster} button={button} />}
    </>
  );
}

function OperationsCard({ operations, button }: RunningOperations & { button: (action: Action) => ReactNode }) {
  return (
    <Card title="Operations">
      <Table columns={["Operation", "Phase", "Age", "Waits for", "Deadline", "Exits"]}>
        {operations.map((operation) => (
          <tr key={operation.id}>
            <th scope="row">
              {capitalized(operation.description)}
              {operation.requestedBy && <div className="muted">by {operation.requestedBy}</div>}
            </th>
            <td>{words(operation.phase)}</td>
            <td className="nowrap">{seconds(operation.ageSeconds)}</td>
            <td>{operation.waitsFor}</td>
            <td>
              <div>{dateTime(operation.deadline)}</div>
              {operation.overdue ? (
                <Badge tone="critical">overdue</Badge>
              ) : (
                <div className="muted">then {operation.atDeadline}</div>
              )}
            </td>
            <td>
              {operation.exits.map((exit) => (
                <div key={exit.command}>
                  {exit.abort ? button(abort(exit)) : <code>{exit.command}</code>}
                  <div className="muted">loses {exit.loses}</div>
                </div>
              ))}
            </td>
          </tr>
        ))}
      </Table>
    </Card>
  );
}
