// What the topology shows, from the live rows or from the replayed journal.
import type { Cluster, Incident, ReplayedClusterState } from "../api/types";
import { type Tone, toneOf } from "../fleet/health";
import { byName, bytes, words } from "../parts/format";

export interface DrawnNode {
  id: string;
  host: string;
  role: string;
  state: string;
  tone: Tone;
  isPrimary: boolean;
  /** The node it replicates from. */
  source?: string;
  lag?: string;
}

function place(id: string, primary: string | undefined, state: ReplayedClusterState | undefined) {
  if (id === primary) return { id, isPrimary: true, role: state?.upstream ? "standby leader" : "primary" };
  const instance = state?.instances[id];
  const relay = instance?.spec.tags?.patroni?.replicatefrom;
  const cascades =
    !state?.change && instance?.membership === "JOINED" && state?.instances[relay ?? ""]?.membership === "JOINED";
  const role = state?.standbys.standbys.includes(id) ? "sync standby" : "replica";
  return { id, isPrimary: false, role, source: cascades ? relay : primary };
}

function withUpstream(nodes: DrawnNode[], state: ReplayedClusterState | undefined): DrawnNode[] {
  if (!state?.upstream) return nodes;
  const host = `${state.upstream.address}:${state.upstream.port}`;
  return [
    { id: "upstream", host, role: "external", state: "not monitored", tone: "neutral", isPrimary: false },
    ...nodes.map((node) => (node.isPrimary ? { ...node, source: "upstream" } : node)),
  ];
}

export function liveNodes(cluster: Cluster, state: ReplayedClusterState | undefined): DrawnNode[] {
  const nodes = cluster.rows.map((row): DrawnNode => {
    const isPrimary = row.instance === cluster.leader;
    const suspected = isPrimary && cluster.suspectedSince !== undefined && toneOf(row) === "ok";
    return {
      ...place(row.instance, cluster.leader, state),
      host: `${row.host}:${row.port}`,
      state: suspected ? "suspected" : row.state,
      tone: suspected ? "critical" : toneOf(row),
      lag: isPrimary || row.lag_bytes === undefined ? undefined : `lag ${bytes(row.lag_bytes)}`,
    };
  });
  return withUpstream(nodes, state);
}

type Change = Pick<Incident, "id" | "outcome" | "new_primary">;

/**
 * The journal records roles, membership and operations, but not lag.
 *
 * @param incidents those that had begun by then. The state has every replaced primary as lost until it streams, also after a switchover.
 */
export function pastNodes(state: ReplayedClusterState, incidents: Change[] = []): DrawnNode[] {
  const primary = state.leader?.instance;
  const promotion = incidents
    .filter(({ new_primary }) => new_primary === primary)
    .sort((a, b) => a.id - b.id)
    .at(-1);
  const nodes = Object.entries(state.instances).map(([id, instance]): DrawnNode => {
    const node = (label: string, tone: Tone) => ({
      ...place(id, primary, state),
      host: instance.spec.address,
      state: label,
      tone,
    });
    if (id === primary && state.suspicion) return node("suspected", "critical");
    if (state.change && "to" in state.change && id === state.change.to) {
      return node(id === primary ? "taking a new epoch" : "being promoted", "warning");
    }
    if (id === primary && state.change) return node(`${words(state.change.kind)} started`, "warning");
    if (instance.task) return node(words(instance.task.kind), "warning");
    if (instance.ailment) return node("unhealthy", "warning");
    if (instance.membership === "LOST" && instance.since === state.leader?.since) {
      if (!promotion) return node("not rejoined yet", "warning");
      if (promotion.outcome === "switched-over") return node("demoted, rejoining", "warning");
    }
    if (instance.membership === "LOST") return node("lost", "critical");
    if (instance.membership === "EXPECTED") return node("being built", "warning");
    return node(id === primary ? "running" : "joined", "ok");
  });
  return withUpstream(nodes, state);
}

export interface Cell {
  node: DrawnNode;
  depth: number;
  /** The column of its centre; a parent is centred above its children. */
  column: number;
  /** Its line in an outline, where each node is followed by those that replicate from it. */
  line: number;
}

/** Lays the nodes out as trees. Nodes that replicate from each other in a circle are drawn too. */
export function layOut(nodes: DrawnNode[]): Cell[] {
  const sorted = [...nodes].sort((a, b) => byName(a.id, b.id));
  const visited = new Set<string>();
  const cells: Cell[] = [];
  let columns = 0;
  const visit = (node: DrawnNode, depth: number) => {
    if (visited.has(node.id)) return;
    const line = visited.size;
    visited.add(node.id);
    const first = columns;
    sorted.filter((other) => other.source === node.id).forEach((child) => visit(child, depth + 1));
    if (columns === first) columns++;
    cells.push({ node, depth, column: (first + columns - 1) / 2, line });
  };
  [...sorted.filter((node) => node.source === undefined), ...sorted].forEach((node) => visit(node, 0));
  return cells.sort((a, b) => byName(a.node.id, b.node.id));
}
