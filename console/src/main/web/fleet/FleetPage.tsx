import { useEffect, useMemo, useRef } from "react";
import { useResource, useStale } from "../api/resource";
import type { Cluster, Risk } from "../api/types";
import { Badge, Freshness, Loading, Notice, Table } from "../parts/common";
import { bytes } from "../parts/format";
import { clusterLink, positiveInteger, setQuery, useLocation, useTitle } from "../shell/location";
import { type FleetEntry, largestLag, RISK_TONES, troubleFirst } from "./health";
import { HostsCard } from "./HostsCard";
import { search } from "./search";

const PAGE_SIZE = 100;

const FILTERS: { id: string; label: string; test: (entry: FleetEntry) => boolean }[] = [
  { id: "", label: "All clusters", test: () => true },
  { id: "critical", label: "Critical", test: ({ health }) => health.tone === "critical" },
  { id: "warning", label: "Need attention", test: ({ health }) => health.tone === "warning" },
  { id: "risk", label: "At risk", test: ({ risk }) => risk?.level === "critical" || risk?.level === "warning" },
  { id: "ok", label: "Healthy", test: ({ health }) => health.tone === "ok" },
];

export function FleetPage() {
  useTitle("Fleet");
  const clusters = useResource<Cluster[]>("clusters", { everyMs: 2000 });
  // Both requests visit every cluster, so the risk waits until the list is on the page.
  const risks = useResource<Risk[]>(clusters.data && "risk", { everyMs: 5000 });
  const stale = useStale(clusters, 10_000);
  const currentRisks = useStale(risks, 30_000) ? undefined : risks.data;
  const entries = useMemo(() => troubleFirst(clusters.data ?? [], currentRisks ?? []), [clusters.data, currentRisks]);

  const { query } = useLocation();
  const text = query.get("q") ?? "";
  const show = query.get("show") ?? "";
  const filter = FILTERS.find(({ id }) => id === show);
  const found = search(filter ? entries.filter(filter.test) : entries, text);

  return (
    <Freshness of={clusters} stale={stale}>
      <div className="spread">
        <h1>Fleet</h1>
        <Search text={text} first={found[0]?.cluster.name} />
      </div>
      {clusters.data ? (
        <>
          <div className="filters">
            {FILTERS.map(({ id, label, test }) => {
              const count = id === "risk" && !currentRisks ? undefined : entries.filter(test).length;
              return (
                <button key={id} aria-pressed={id === show} onClick={() => setQuery({ show: id, page: undefined })}>
                  <span className={`figure ${count ? id : ""}`}>{count ?? "–"}</span> {label}
                </button>
              );
            })}
          </div>
          {risks.error && !stale && <Notice tone="warning">The risk is not available: {risks.error.message}</Notice>}
          <HostsCard />
          <div className="card stack">
            {entries.length === 0 ? (
              <p>
                No clusters yet. Create one with <code>matriarch apply inventory.yml</code>.
              </p>
            ) : (
              <Clusters entries={found} wantedPage={positiveInteger(query.get("page")) ?? 1} />
            )}
          </div>
        </>
      ) : (
        <Loading error={clusters.error} />
      )}
    </Freshness>
  );
}

/** "/" moves the focus here; Enter opens the first cluster found. */
function Search({ text, first }: { text: string; first?: string }) {
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      if (event.key !== "/" || event.target === input.current) return;
      event.preventDefault();
      input.current?.focus();
    };
    document.addEventListener("keydown", onKey);
    return () => document.removeEventListener("keydown", onKey);
  }, []);
  const open = (event: React.FormEvent) => {
    event.preventDefault();
    if (first) location.hash = clusterLink(first);
  };
  return (
    <form role="search" onSubmit={open}>
      <input
        ref={input}
        type="search"
        aria-label="Search clusters"
        placeholder="Cluster, instance or address (press /)"
        value={text}
        onChange={(event) => setQuery({ q: event.target.value, page: undefined })}
      />
    </form>
  );
}

function Clusters({ entries, wantedPage }: { entries: FleetEntry[]; wantedPage: number }) {
  if (entries.length === 0) return <p role="status">No cluster matches.</p>;
  const pages = Math.ceil(entries.length / PAGE_SIZE);
  const page = Math.min(wantedPage, pages);
  return (
    <>
      <Table columns={["Cluster", "Health", "Primary", "Replicas", "Lag", "Risk", "Details"]}>
        {entries.slice((page - 1) * PAGE_SIZE, page * PAGE_SIZE).map((entry) => (
          <ClusterRow key={entry.cluster.name} {...entry} />
        ))}
      </Table>
      {pages > 1 && (
        <nav className="row" aria-label="Pages">
          <button disabled={page === 1} onClick={() => setQuery({ page: page - 1 })}>
            Previous
          </button>
          <span role="status">
            Page {page} of {pages}
          </span>
          <button disabled={page === pages} onClick={() => setQuery({ page: page + 1 })}>
            Next
          </button>
        </nav>
      )}
    </>
  );
}

function ClusterRow({ cluster, health, risk }: FleetEntry) {
  const replicas = cluster.rows.filter((row) => row.instance !== cluster.leader);
  return (
    <tr>
      <th scope="row">
        <a href={clusterLink(cluster.name)}>{cluster.name}</a>
      </th>
      <td>
        <Badge tone={health.tone}>{health.label}</Badge>
      </td>
      <td className="nowrap">{cluster.leader ?? "–"}</td>
      <td className="nowrap">
        {replicas.filter((row) => row.state === "streaming").length} of {replicas.length} streaming
      </td>
      <td className="nowrap">{bytes(largestLag(cluster))}</td>
      <td>{risk ? <Badge tone={RISK_TONES[risk.level]}>{risk.level}</Badge> : "–"}</td>
      <td className="muted">{health.detail ?? risk?.findings[0]?.message}</td>
    </tr>
  );
}
