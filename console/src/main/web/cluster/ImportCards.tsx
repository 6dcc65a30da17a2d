import type { ReactNode } from "react";
import { type Action, importActions } from "../actions/actions";
import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, Import } from "../api/types";
import { Badge, Card, Figure, Loaded, Notice } from "../parts/common";
import { bytes, words } from "../parts/format";
import { plainLine } from "../parts/text";
import { UserText } from "../parts/UserText";

type Button = (action: Action) => ReactNode;

/** One for each database that is being imported. */
export function ImportCards({ cluster, button }: { cluster: Cluster; button: Button }) {
  const imports = useResource<Import[]>(clusterPath(cluster.name, "/imports"), {
    everyMs: 2000,
    version: cluster.sequence,
  });
  return (
    <Loaded from={imports}>
      {(all) => all.map((imported) => <ImportCard key={imported.id} imported={imported} button={button} />)}
    </Loaded>
  );
}

function ImportCard({ imported, button }: { imported: Import; button: Button }) {
  const { phase, tables, sourceBytes, targetBytes, broken, trouble } = imported;
  const actions = importActions(imported);
  return (
    <Card title={`Import of ${plainLine(imported.database)}`} aside={<Badge tone="neutral">{words(phase)}</Badge>}>
      <p>
        From <UserText>{imported.source}</UserText>
      </p>
      <dl className="figures">
        <Figure label="Tables">{tables === undefined ? "–" : `${imported.tablesDone} of ${tables}`}</Figure>
        <Figure label="Size here" note={`${bytes(sourceBytes)} at the source`}>
          {bytes(targetBytes)}
        </Figure>
        <Figure label="Lag">{bytes(imported.lagBytes)}</Figure>
        <Figure label="Retained WAL" note="at the source">
          {bytes(imported.retainedBytes)}
        </Figure>
        <Figure label="Comparison">{imported.compared ? "valid" : "none valid"}</Figure>
      </dl>
      {phase === "copying" && (
        <progress aria-label="Copied" max={sourceBytes} value={sourceBytes ? targetBytes : undefined} />
      )}
      {broken && (
        <Notice tone="critical">
          Broken: <UserText>{broken}</UserText>
        </Notice>
      )}
      {trouble && (
        <Notice tone="warning">
          Held up: <UserText>{trouble}</UserText>
        </Notice>
      )}
      {actions.length > 0 && (
        <div className="row">
          {actions.map((action) => (
            <span key={action.route}>{button(action)}</span>
          ))}
        </div>
      )}
    </Card>
  );
}
