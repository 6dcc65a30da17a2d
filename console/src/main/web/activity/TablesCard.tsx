import type { ReactNode } from "react";
import { clusterPath } from "../api/client";
import type { MemberActivity, TableState } from "../api/types";
import { Badge, Notice, Table } from "../parts/common";
import { dateTime } from "../parts/format";
import { UserText } from "../parts/UserText";
import { count, percent } from "./figures";
import { Problems } from "./Problems";
import { RequestedCard } from "./RequestedCard";

/** PostgreSQL refuses writes shortly before this age. */
const WRAPAROUND = 2 ** 31 - 1;

export function TablesCard({ cluster }: { cluster: string }) {
  return (
    <RequestedCard
      title="Tables that need VACUUM"
      about="The primary's tables with the most dead rows, and those nearest to wraparound."
      path={clusterPath(cluster, "/activity", { tables: "true" })}
    >
      {({ members }) => <Report member={members.find(({ primary }) => primary)} />}
    </RequestedCard>
  );
}

function Report({ member }: { member?: MemberActivity }) {
  if (!member) return <Notice tone="warning">The cluster has no primary.</Notice>;
  if (!member.tables) return <Problems problems={member.problems} />;
  const { mostDeadRows, oldest, freezeMaxAge, skipped } = member.tables;
  return (
    <>
      <Problems problems={skipped.map((why) => `not read: ${why}`)} />
      <h3>Most dead rows</h3>
      {mostDeadRows.length === 0 ? (
        <p className="muted">The statistics show no dead rows.</p>
      ) : (
        <Tables
          tables={mostDeadRows}
          columns={["Dead rows", "Live rows", "Dead"]}
          cells={({ deadRows, liveRows }) => [
            count(deadRows),
            count(liveRows),
            percent(deadRows / Math.max(1, deadRows + liveRows)),
          ]}
        />
      )}
      <h3>Nearest to wraparound</h3>
      <p className="muted">Autovacuum freezes a table at an XID age of {count(freezeMaxAge)}.</p>
      <Tables
        tables={oldest}
        columns={["XID age", "Multixact age", "Of wraparound"]}
        cells={({ xidAge, multixactAge }) => [
          count(xidAge),
          count(multixactAge),
          percent(Math.max(xidAge, multixactAge) / WRAPAROUND),
        ]}
      />
    </>
  );
}

interface TablesProps {
  tables: TableState[];
  columns: string[];
  cells: (table: TableState) => ReactNode[];
}

function Tables({ tables, columns, cells }: TablesProps) {
  return (
    <Table columns={["Table", "Database", ...columns, "Last VACUUM"]}>
      {tables.map((table, row) => (
        <tr key={row}>
          <th scope="row">
            <UserText>{table.name}</UserText>
          </th>
          <td>
            <UserText>{table.database}</UserText>
          </td>
          {cells(table).map((cell, column) => (
            <td key={column}>{cell}</td>
          ))}
          <td>
            {table.lastVacuum ? dateTime(table.lastVacuum) : "none recorded"}{" "}
            {!table.autovacuum && <Badge tone="warning">autovacuum is off</Badge>}
          </td>
        </tr>
      ))}
    </Table>
  );
}
