import { type ReactNode, useEffect, useId, useState } from "react";
import type { ApiError } from "../api/client";
import type { Resource } from "../api/resource";
import type { Tone } from "../fleet/health";
import { useTitle } from "../shell/location";
import { dateTime, seconds } from "./format";

export function Badge({ tone, children }: { tone: Tone; children: ReactNode }) {
  return <span className={`badge ${tone}`}>{children}</span>;
}

export function Notice({ tone, children }: { tone: Tone; children: ReactNode }) {
  return (
    <p className={`notice ${tone}`} role={tone === "critical" ? "alert" : undefined}>
      {children}
    </p>
  );
}

export function Card({ title, aside, children }: { title: string; aside?: ReactNode; children: ReactNode }) {
  const id = useId();
  return (
    <section className="card stack" aria-labelledby={id}>
      <div className="spread">
        <h2 id={id}>{title}</h2>
        {aside}
      </div>
      {children}
    </section>
  );
}

export function Figure({ label, note, children }: { label: string; note?: ReactNode; children: ReactNode }) {
  return (
    <div>
      <dt>{label}</dt>
      <dd className="figure">{children}</dd>
      {note && <dd className="muted">{note}</dd>}
    </div>
  );
}

/** On a narrow screen, phone.css writes the names of the first twelve columns above their cells. */
export function Table({ columns, children }: { columns: string[]; children: ReactNode }) {
  const names = Object.fromEntries(columns.map((name, index) => [`--column-${index + 1}`, JSON.stringify(name)]));
  return (
    <table className="table" style={names}>
      <thead>
        <tr>
          {columns.map((column) => (
            <th key={column} scope="col">
              {column}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  );
}

export function Loading({ error }: { error?: ApiError }) {
  return error ? <Notice tone="critical">{error.message}</Notice> : <p className="muted">Loading…</p>;
}

/** Renders the data of a resource, and says so if it is missing or could not be refreshed. */
export function Loaded<T>({ from, children }: { from: Resource<T>; children: (data: T) => ReactNode }) {
  if (from.data === undefined) return <Loading error={from.error} />;
  return (
    <>
      {from.error && <Notice tone="warning">Not current: {from.error.message}</Notice>}
      {children(from.data)}
    </>
  );
}

/** While `stale`, puts a banner above the page and takes the colour out of it. */
export function Freshness({ of, stale, children }: { of: Resource<unknown>; stale: boolean; children: ReactNode }) {
  return (
    <>
      {stale && of.receivedAt !== undefined && (
        <div className="stale-banner">
          <span role="alert">
            <strong>Stale data:</strong> {of.error?.message ?? "the orchestrator has not answered"}. This page shows{" "}
            {dateTime(of.receivedAt)}
          </span>
          , <Age since={of.receivedAt} /> ago. Retrying.
        </div>
      )}
      <div className={stale ? "stack stale" : "stack"}>{children}</div>
    </>
  );
}

export function Age({ since }: { since: number }) {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  return seconds(Math.round((now - since) / 1000));
}

export function NotFound() {
  useTitle("Page not found");
  return (
    <div className="card stack">
      <h1>Page not found</h1>
      <a href="#/">Go to the fleet</a>
    </div>
  );
}
