import type { Decision, Fact } from "../api/types";
import { Badge, Table } from "./common";
import { bytes, capitalized, seconds } from "./format";

const VERDICTS = { chosen: "ok", eligible: "neutral", rejected: "critical" } as const;

export function Evidence({ facts }: { facts: Fact[] }) {
  if (facts.length === 0) return null;
  return (
    <ul className="facts">
      {facts.map((fact, index) => (
        <li key={index}>
          {fact.text} <span className="muted">({seconds(fact.age_seconds)} old)</span>
        </li>
      ))}
    </ul>
  );
}

/** A decision of the failover policy: recorded, previewed or repeated with other settings. */
export function DecisionView({ decision }: { decision: Decision }) {
  return (
    <div className="stack tight">
      <p>
        <strong>{capitalized(decision.headline)}</strong>
        {decision.reason && `: ${decision.reason}`}
      </p>
      <Evidence facts={decision.evidence} />
      {decision.candidates.length > 0 && (
        <Table columns={["Candidate", "Verdict", "LSN", "Lag", "Reason"]}>
          {decision.candidates.map((candidate) => (
            <tr key={candidate.instance}>
              <th scope="row">{candidate.instance}</th>
              <td>
                <Badge tone={VERDICTS[candidate.verdict]}>{candidate.verdict}</Badge>
              </td>
              <td className="mono nowrap">{candidate.lsn ?? "–"}</td>
              <td className="nowrap">{bytes(candidate.lag_bytes)}</td>
              <td>{candidate.reason}</td>
            </tr>
          ))}
        </Table>
      )}
      {decision.possible_loss && <p>Possible loss: {decision.possible_loss}</p>}
    </div>
  );
}
