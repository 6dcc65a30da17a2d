import { useNarrowScreen } from "../shell/screen";
import { type Cell, type DrawnNode, layOut } from "./drawing";

const HEIGHT = 82;
const ROW = HEIGHT + 62;
const GAP = 28;
const MARGIN = 4;
const LINE = HEIGHT + 12;
const INDENT = 36;

/** A tree from the top down, or on a narrow screen an indented list. */
export function Topology({ nodes }: { nodes: DrawnNode[] }) {
  const narrow = useNarrowScreen();
  if (nodes.length === 0) return <p className="muted">No instances.</p>;
  const cells = layOut(nodes);
  const width = Math.max(
    narrow ? 260 : 224,
    ...nodes.map((node) => 9 * Math.max(node.id.length + 12, node.host.length)),
  );
  const left = (cell: Cell) => MARGIN + (narrow ? cell.depth * INDENT : cell.column * (width + GAP));
  const top = (cell: Cell) => MARGIN + (narrow ? cell.line * LINE : cell.depth * ROW);
  const right = Math.max(...cells.map(left)) + width + MARGIN;
  const bottom = Math.max(...cells.map(top)) + HEIGHT + MARGIN;
  const label = nodes.map((node) => `${node.id}: ${node.role}, ${node.state}`).join("; ");

  const edge = (cell: Cell) => {
    const source = cells.find((other) => other.node.id === cell.node.source && other.depth < cell.depth);
    if (!source) return null;
    const flowing = cell.node.tone === "ok" && source.node.tone !== "critical";
    return (
      <g key={cell.node.id} className={flowing ? "edge" : "edge broken"}>
        {narrow ? (
          <Elbow x1={left(source) + 14} y1={top(source) + HEIGHT} x2={left(cell) - 8} y2={top(cell) + HEIGHT / 2} />
        ) : (
          <Curve
            x1={left(source) + width / 2}
            y1={top(source) + HEIGHT}
            x2={left(cell) + width / 2}
            y2={top(cell) - 8}
          />
        )}
      </g>
    );
  };

  return (
    <div className="topology" tabIndex={0} role="img" aria-label={`Topology. ${label}`}>
      <svg viewBox={`0 0 ${right} ${bottom}`} style={{ maxWidth: right * 1.1, minWidth: narrow ? 0 : right * 0.7 }}>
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

type Ends = Record<"x1" | "y1" | "x2" | "y2", number>;

function Curve({ x1, y1, x2, y2 }: Ends) {
  const middle = (y1 + y2) / 2;
  return (
    <>
      <path d={`M${x1} ${y1}C${x1} ${middle + 8} ${x2} ${middle - 8} ${x2} ${y2}`} />
      <polygon points={`${x2 - 5},${y2 - 1} ${x2 + 5},${y2 - 1} ${x2},${y2 + 7}`} />
    </>
  );
}

function Elbow({ x1, y1, x2, y2 }: Ends) {
  return (
    <>
      <path d={`M${x1} ${y1}V${y2}H${x2}`} />
      <polygon points={`${x2 - 1},${y2 - 5} ${x2 - 1},${y2 + 5} ${x2 + 7},${y2}`} />
    </>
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
