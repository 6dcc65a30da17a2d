import { type Cell, type DrawnNode, layOut } from "./drawing";

const HEIGHT = 82;
const ROW = HEIGHT + 62;
const GAP = 28;
const MARGIN = 4;

export function Topology({ nodes }: { nodes: DrawnNode[] }) {
  if (nodes.length === 0) return <p className="muted">No instances.</p>;
  const cells = layOut(nodes);
  const width = Math.max(224, ...nodes.map((node) => 9 * Math.max(node.id.length + 12, node.host.length)));
  const left = (cell: Cell) => MARGIN + cell.column * (width + GAP);
  const top = (cell: Cell) => MARGIN + cell.depth * ROW;
  const right = Math.max(...cells.map(left)) + width + MARGIN;
  const bottom = Math.max(...cells.map(top)) + HEIGHT + MARGIN;
  const label = nodes.map((node) => `${node.id}: ${node.role}, ${node.state}`).join("; ");

  const edge = (cell: Cell) => {
    const source = cells.find((other) => other.node.id === cell.node.source && other.depth < cell.depth);
    if (!source) return null;
    const [x1, y1, x2, y2] = [left(source) + width / 2, top(source) + HEIGHT, left(cell) + width / 2, top(cell) - 8];
    const middle = (y1 + y2) / 2;
    const flowing = cell.node.tone === "ok" && source.node.tone !== "critical";
    return (
      <g key={cell.node.id} className={flowing ? "edge" : "edge broken"}>
        <path d={`M${x1} ${y1}C${x1} ${middle + 8} ${x2} ${middle - 8} ${x2} ${y2}`} />
        <polygon points={`${x2 - 5},${y2 - 1} ${x2 + 5},${y2 - 1} ${x2},${y2 + 7}`} />
      </g>
    );
  };

  return (
    <div className="topology" tabIndex={0} role="img" aria-label={`Topology. ${label}`}>
      <svg viewBox={`0 0 ${right} ${bottom}`} style={{ maxWidth: right * 1.1, minWidth: right * 0.7 }}>
        {cells.map(edge)}
        {cells.map((cell) => (
          <g
            key={cell.node.id}
            className={`node ${cell.node.tone} ${cell.node.isPrimary ? "is-primary" : ""}`}
            style={{ transform: `translate(${left(cell)}px, ${top(cell)}px)` }}
          >
            <Box node={cell.node} width={width} />
          </g>
        ))}
      </svg>
    </div>
  );
}

function Box({ node, width }: { node: DrawnNode; width: number }) {
  return (
    <>
      <rect width={width} height={HEIGHT} rx="10" />
      <text className="name" x="14" y="24">
        {node.id}
      </text>
      <text className="role" x={width - 14} y="24" textAnchor="end">
        {node.role}
      </text>
      <text className="detail" x="14" y="44">
        {node.host}
      </text>
      <circle cx="19" cy="63" r="4.5" />
      <text className="state" x="30" y="68">
        {node.state}
      </text>
      <text className="detail" x={width - 14} y="68" textAnchor="end">
        {node.lag}
      </text>
    </>
  );
}
