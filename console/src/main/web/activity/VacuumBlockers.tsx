import type { ServerActivity } from "../api/types";
import { Table } from "../parts/common";
import { UserText } from "../parts/UserText";
import { age, count } from "./figures";
import { clientOf } from "./sessions";

export function VacuumBlockers({ server: { vacuumBlockers, sessions, at } }: { server: ServerActivity }) {
  if (vacuumBlockers.length === 0) return null;
  return (
    <div className="stack tight">
      <h3>Holding VACUUM back</h3>
      <Table columns={["What", "XID age", "Transaction age", "Database", "Client"]}>
        {vacuumBlockers.map(({ kind, name, xidAge, since, database }, index) => {
          const session = kind === "session" ? sessions.find(({ pid }) => String(pid) === name) : undefined;
          return (
            <tr key={index}>
              <th scope="row">
                <UserText>{`${kind} ${name}`}</UserText>
              </th>
              <td>{count(xidAge)}</td>
              <td>{since && age(since, at)}</td>
              <td>{database === undefined ? "all databases" : <UserText>{database}</UserText>}</td>
              <td>{session && clientOf(session)}</td>
            </tr>
          );
        })}
      </Table>
    </div>
  );
}
