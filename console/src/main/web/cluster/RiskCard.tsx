import { clusterPath } from "../api/client";
import { useResource, useStale } from "../api/resource";
import type { Cluster, Risk } from "../api/types";
import { RISK_TONES } from "../fleet/health";
import { Badge, Card, Figure, Loading, Notice } from "../parts/common";
import { bytes, seconds } from "../parts/format";
import { lossOf } from "./loss";

/** An old forecast is taken off the page, because it would promise a failover that may no longer be possible. */
export function RiskCard({ cluster }: { cluster: Cluster }) {
  const risk = useResource<Risk>(clusterPath(cluster.name, "/risk"), { everyMs: 2000, version: cluster.sequence });
  const unknown = useStale(risk, 15_000) || risk.error !== undefined;
  const level = unknown ? "unknown" : risk.data?.level;
  return (
    <Card title="If the primary failed now" aside={level && <Badge tone={RISK_TONES[level]}>risk: {level}</Badge>}>
      {unknown ? (
        <Notice tone="warning">
          The forecast is not available: {risk.error?.message ?? "the orchestrator has not answered"}
        </Notice>
      ) : risk.data ? (
        <Forecast risk={risk.data} />
      ) : (
        <Loading />
      )}
    </Card>
  );
}

function Forecast({ risk }: { risk: Risk }) {
  const loss = lossOf(risk);
  return (
    <>
      <dl className="figures">
        <Figure label="Successor" note={risk.ties.length > 0 && `tied with ${risk.ties.join(", ")}`}>
          {risk.successor ?? "none"}
        </Figure>
        <Figure label="Estimated outage" note={`pg_rto ${seconds(risk.rto_seconds)}`}>
          {seconds(risk.outage_seconds)}
        </Figure>
        <Figure label="WAL lost" note={`pg_rpo ${bytes(risk.rpo_bytes)}`}>
          {loss.figure}
        </Figure>
      </dl>
      {loss.explanation && <p>{loss.explanation}</p>}
      {risk.rpo_bytes === 0 && (
        <p>
          Not counted: commits that a client canceled or made with a lowered synchronous_commit. A forced failover can
          lose more.
        </p>
      )}
      {risk.loss_notes?.map((note) => (
        <p key={note}>Note: {note}</p>
      ))}
      {risk.findings.map((finding, index) => (
        <Notice key={index} tone={finding.severity}>
          {finding.message}
        </Notice>
      ))}
      {risk.level === "ok" && <p className="muted">Nothing would prevent an automatic failover.</p>}
    </>
  );
}
