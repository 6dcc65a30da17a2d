import type { Cluster, Operation, Risk, Row } from "../api/types";
import { byName, words } from "../parts/format";

export type Tone = "ok" | "warning" | "critical" | "neutral";

export interface Health {
  tone: Tone;
  label: string;
  detail?: string;
}

export const RISK_TONES: Record<Risk["level"], Tone> = {
  ok: "ok",
  warning: "warning",
  critical: "critical",
  unknown: "neutral",
};

export function toneOf({ role, state }: Row): Tone {
  if (role === "leader") return state === "running" ? "ok" : "critical";
  if (state === "streaming" || state === "delayed" || state === "in archive recovery") return "ok";
  return ["unreachable", "crashed", "stopped"].includes(state) ? "critical" : "warning";
}

/** After an aborted switchover, for example, the primary takes a new epoch. The journal records that as a failover to itself. */
export const keepsPrimary = (cluster: Cluster, { kind, instance }: Pick<Operation, "kind" | "instance">) =>
  kind === "failover" && instance === cluster.leader;

/** The worst that can be said of a cluster. */
export function healthOf(cluster: Cluster): Health {
  const running = (...kinds: string[]) => cluster.operations.some(({ kind }) => kinds.includes(kind));
  const primary = cluster.rows.find((row) => row.instance === cluster.leader);
  const unhealthy = cluster.rows.filter((row) => toneOf(row) !== "ok");
  const detail = unhealthy.map((row) => `${row.instance}: ${row.state}`).join(", ") || undefined;

  if (cluster.lifecycle !== "managed") return { tone: "neutral", label: words(cluster.lifecycle) };
  if (cluster.operations.some((operation) => keepsPrimary(cluster, operation))) {
    const isUp = primary !== undefined && toneOf(primary) === "ok";
    return { tone: isUp ? "warning" : "critical", label: "confirming the primary", detail };
  }
  if (running("failover", "revocation")) return { tone: "critical", label: "failing over", detail };
  if (cluster.standstill) return { tone: "critical", label: "failover blocked", detail: cluster.standstill.sentence };
  if (running("switchover")) return { tone: "warning", label: "switching over", detail };
  if (cluster.suspectedSince) return { tone: "critical", label: "primary suspected", detail };
  if (running("bootstrap")) return { tone: "warning", label: "bootstrapping", detail };
  if (!primary) return { tone: "critical", label: "no primary", detail };
  if (toneOf(primary) !== "ok") return { tone: "critical", label: `primary ${primary.state}`, detail };
  if (unhealthy.length > 0) return { tone: "warning", label: "degraded", detail };
  if (cluster.paused) return { tone: "warning", label: "paused", detail: "automatic failover is suspended" };
  return { tone: "ok", label: "healthy" };
}

/** Absent if no replica reports its lag. */
export function largestLag({ rows }: Cluster): number | undefined {
  const lags = rows.flatMap((row) => (row.role === "replica" ? (row.lag_bytes ?? []) : []));
  return lags.length > 0 ? Math.max(...lags) : undefined;
}

export interface FleetEntry {
  cluster: Cluster;
  health: Health;
  risk?: Risk;
}

const RANKS: Record<Tone, number> = { critical: 0, warning: 1, neutral: 2, ok: 3 };

/** By health, then by risk, then by name. */
export function troubleFirst(clusters: Cluster[], risks: Risk[]): FleetEntry[] {
  const riskOf = new Map(risks.map((risk) => [risk.cluster, risk]));
  const rank = ({ health, risk }: FleetEntry) => 4 * RANKS[health.tone] + RANKS[RISK_TONES[risk?.level ?? "unknown"]];
  return clusters
    .map((cluster) => ({ cluster, health: healthOf(cluster), risk: riskOf.get(cluster.name) }))
    .sort((a, b) => rank(a) - rank(b) || byName(a.cluster.name, b.cluster.name));
}
