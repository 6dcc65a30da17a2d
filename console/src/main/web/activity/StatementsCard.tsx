import { clusterPath } from "../api/client";
import type { StatementCost } from "../api/types";
import { Table } from "../parts/common";
import { seconds } from "../parts/format";
import { UserCode, UserText } from "../parts/UserText";
import { count, secondsOf } from "./figures";
import { Problems } from "./Problems";
import { RequestedCard } from "./RequestedCard";

export function StatementsCard({ cluster }: { cluster: string }) {
  return (
    <RequestedCard
      title="Costliest statements"
      about="Those that have taken the most time on each member, since pg_stat_statements was last reset."
      path={clusterPath(cluster, "/activity", { statements: "true" })}
    >
      {({ members }) =>
        members.map(({ instance, primary, statements, problems }) => (
          <details key={instance} className="costs" open={primary || !statements}>
            <summary>{`${instance} (${primary ? "primary" : "standby"})`}</summary>
            <div className="stack tight">
              {statements ? <Costs costs={statements} /> : <Problems problems={problems} />}
            </div>
          </details>
        ))
      }
    </RequestedCard>
  );
}

function Costs({ costs }: { costs: StatementCost[] }) {
  if (costs.length === 0) return <p className="muted">No statement is recorded.</p>;
  return (
    <Table columns={["Statement", "Total time", "Calls", "Mean", "Rows", "Blocks read", "Temp blocks", "User"]}>
      {costs.map((cost, index) => {
        const total = secondsOf(cost.totalTime);
        const mean = total / Math.max(1, cost.calls);
        return (
          <tr key={`${index} ${cost.queryId}`}>
            <th scope="row">
              <UserCode text={cost.statement ?? `query ID ${cost.queryId}`} characters={160} lines={2} />
            </th>
            <td className="nowrap">{seconds(total)}</td>
            <td>{count(cost.calls)}</td>
            <td className="nowrap">{mean < 1 ? `${(mean * 1000).toFixed(2)} ms` : seconds(mean)}</td>
            <td>{count(cost.rows)}</td>
            <td>{count(cost.blocksRead)}</td>
            <td>{count(cost.tempBlocksWritten)}</td>
            <td>
              <UserText>{`${cost.role ?? "?"}@${cost.database ?? "?"}`}</UserText>
            </td>
          </tr>
        );
      })}
    </Table>
  );
}
