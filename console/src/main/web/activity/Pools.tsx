import type { Pool } from "../api/types";
import { Badge, Table } from "../parts/common";
import { seconds } from "../parts/format";
import { UserText } from "../parts/UserText";
import { count, secondsOf } from "./figures";

const MOST = 50;
const COLUMNS = ["User", "Port", "Mode", "Clients", "Waiting", "Longest wait", "Busy servers", "Idle servers"];

/** @param pools the longest queue first */
export function Pools({ pools, all }: { pools: Pool[]; all: boolean }) {
  const shown = pools.filter(({ waiting }) => all || waiting > 0);
  if (shown.length === 0) return null;
  return (
    <div className="stack tight">
      <h3>{all ? "Pools" : "Pools with a queue"}</h3>
      <Table columns={COLUMNS}>
        {shown.slice(0, MOST).map((pool) => (
          <tr key={JSON.stringify([pool.port, pool.role, pool.database])}>
            <th scope="row">
              <UserText>{`${pool.role}@${pool.database}`}</UserText>
            </th>
            <td>{pool.port}</td>
            <td>{pool.mode}</td>
            <td>{count(pool.clients)}</td>
            <td>{pool.waiting > 0 ? <Badge tone="warning">{count(pool.waiting)}</Badge> : 0}</td>
            <td>{seconds(pool.waiting > 0 ? secondsOf(pool.longestWait) : undefined)}</td>
            <td>{count(pool.busyServers)}</td>
            <td>{count(pool.idleServers)}</td>
          </tr>
        ))}
      </Table>
      {shown.length > MOST && (
        <p className="muted">
          These are {MOST} of {count(shown.length)} pools. <code>matriarch activity --all</code> lists the others.
        </p>
      )}
    </div>
  );
}
