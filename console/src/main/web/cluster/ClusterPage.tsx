import { useState } from "react";
import { ActionDialog } from "../actions/ActionDialog";
import { ActionButton } from "../actions/ActionButton";
import { type Action, BACKUP, PAUSE, RESUME, SWITCHOVER } from "../actions/actions";
import { ActivityView } from "../activity/ActivityView";
import { clusterPath } from "../api/client";
import { useResource, useStale } from "../api/resource";
import { useAnnouncedSequence } from "../api/stream";
import type { Backup, Cluster } from "../api/types";
import { healthOf, keepsPrimary } from "../fleet/health";
import { HistoryView } from "../history/HistoryView";
import { IncidentView } from "../history/IncidentView";
import { LogsView } from "../logs/LogsView";
import { Badge, Freshness, Loading, NotFound, Notice } from "../parts/common";
import { dateTime, words } from "../parts/format";
import { clusterLink, positiveInteger, useTitle } from "../shell/location";
import { type LagSample, withSample } from "./lag";
import { Overview } from "./Overview";

/** `views` are the segments after the cluster's name for which the tab is the current one. */
const TABS: { label: string; below: string; views: (string | undefined)[] }[] = [
  { label: "Overview", below: "", views: [undefined] },
  { label: "Activity", below: "/activity", views: ["activity"] },
  { label: "Logs", below: "/logs", views: ["logs"] },
  { label: "History", below: "/history", views: ["history", "incidents"] },
];

/** Keeps one cluster current for all of its views. */
export function ClusterPage({ name, below }: { name: string; below: string[] }) {
  const [known, setKnown] = useState<number>();
  const announced = useAnnouncedSequence(name, known);
  const live = useResource<Cluster>(clusterPath(name), { everyMs: 1000, version: announced });
  const stale = useStale(live, 5000);
  const [samples, setSamples] = useState<LagSample[]>([]);
  const [action, setAction] = useState<Action>();
  const { data: cluster, receivedAt } = live;
  const [view, argument] = below;
  // The overview and the dialog share one list, so that the dialog ends when the page has the new backup.
  const wantsBackups = cluster && (view === undefined || action === BACKUP);
  const backups = useResource<Backup[]>(wantsBackups ? clusterPath(name, "/backups") : undefined, {
    everyMs: action === BACKUP ? 1000 : 10_000,
    version: cluster?.sequence,
  });

  const [sampled, setSampled] = useState<{ cluster: Cluster; receivedAt: number }>();
  if (cluster && receivedAt && (cluster !== sampled?.cluster || receivedAt !== sampled.receivedAt)) {
    setSampled({ cluster, receivedAt });
    setKnown(cluster.sequence);
    setSamples(withSample(samples, receivedAt / 1000, cluster.rows));
  }
  const health = cluster && healthOf(cluster);
  useTitle(health ? `${name}: ${stale ? "stale" : health.label}` : name);

  if (!cluster || !health) {
    return (
      <div className="stack">
        <h1>{name}</h1>
        <Loading error={live.error} />
      </div>
    );
  }
  const button = (offered: Action) => <ActionButton action={offered} stale={stale} onOpen={setAction} />;
  const incident = view === "incidents" ? positiveInteger(argument) : undefined;
  return (
    <Freshness of={live} stale={stale}>
      <div className="spread">
        <div className="row">
          <h1>{name}</h1>
          <span role="status">
            {stale ? <Badge tone="neutral">unknown</Badge> : <Badge tone={health.tone}>{health.label}</Badge>}
          </span>
          <span className="muted">
            timeline {cluster.timeline ?? "–"} · epoch {cluster.epoch}
          </span>
        </div>
        <div className="row">
          {button(SWITCHOVER)}
          {button(cluster.paused ? RESUME : PAUSE)}
          {button(BACKUP)}
        </div>
      </div>
      <nav className="tabs" aria-label="Cluster">
        {TABS.map(({ label, below: path, views }) => (
          <a key={label} href={clusterLink(name, path)} aria-current={views.includes(view) ? "page" : undefined}>
            {label}
          </a>
        ))}
      </nav>
      <Conditions cluster={cluster} />
      {view === undefined ? (
        <Overview cluster={cluster} samples={samples} backups={backups} button={button} />
      ) : view === "activity" ? (
        <ActivityView cluster={cluster} stale={stale} />
      ) : view === "logs" ? (
        <LogsView cluster={cluster} />
      ) : view === "history" ? (
        <HistoryView cluster={cluster} />
      ) : incident ? (
        <IncidentView cluster={cluster} event={incident} />
      ) : (
        <NotFound />
      )}
      {action && (
        <ActionDialog
          action={action}
          shown={{ cluster, backups: backups.data }}
          stale={stale}
          onClose={() => setAction(undefined)}
        />
      )}
    </Freshness>
  );
}

function Conditions({ cluster }: { cluster: Cluster }) {
  return (
    <>
      {cluster.standstill && <Notice tone="critical">Failover is blocked: {cluster.standstill.sentence}</Notice>}
      {cluster.paused && <Notice tone="warning">Paused: automatic failover is suspended.</Notice>}
      {cluster.operations.map(({ id, kind, instance, startedAt }) => (
        <Notice key={`${id} ${kind} ${instance}`} tone="neutral">
          In progress since {dateTime(startedAt)}:{" "}
          {keepsPrimary(cluster, { kind, instance }) ? "new epoch for the primary" : words(kind)}{" "}
          {instance && `(${instance})`}
        </Notice>
      ))}
      {cluster.contents.shortfalls.map(({ sentence }, index) => (
        <Notice key={index} tone="warning">
          {sentence}
        </Notice>
      ))}
    </>
  );
}
