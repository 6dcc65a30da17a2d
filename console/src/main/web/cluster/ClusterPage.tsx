import { useState } from "react";
import { ActionDialog } from "../actions/ActionDialog";
import { ActionButton } from "../actions/ActionButton";
import { type Action, BACKUP, PAUSE, RESUME, SWITCHOVER } from "../actions/actions";
import { clusterPath } from "../api/client";
import { useResource, useStale } from "../api/resource";
import { useAnnouncedSequence } from "../api/stream";
import type { Cluster } from "../api/types";
import { healthOf } from "../fleet/health";
import { HistoryView } from "../history/HistoryView";
import { IncidentView } from "../history/IncidentView";
import { Badge, Freshness, Loading, NotFound, Notice } from "../parts/common";
import { dateTime, words } from "../parts/format";
import { clusterLink, positiveInteger, useTitle } from "../shell/location";
import { type LagSample, withSample } from "./lag";
import { Overview } from "./Overview";

/** Keeps one cluster current for all of its views. */
export function ClusterPage({ name, below }: { name: string; below: string[] }) {
  const [known, setKnown] = useState<number>();
  const announced = useAnnouncedSequence(name, known);
  const live = useResource<Cluster>(clusterPath(name), { everyMs: 1000, version: announced });
  const stale = useStale(live, 5000);
  const [samples, setSamples] = useState<LagSample[]>([]);
  const [action, setAction] = useState<Action>();
  const { data: cluster, receivedAt } = live;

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
  const [view, argument] = below;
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
        <a href={clusterLink(name)} aria-current={view ? undefined : "page"}>
          Overview
        </a>
        <a href={clusterLink(name, "/history")} aria-current={view ? "page" : undefined}>
          History
        </a>
      </nav>
      <Conditions cluster={cluster} />
      {view === undefined ? (
        <Overview cluster={cluster} samples={samples} button={button} />
      ) : view === "history" ? (
        <HistoryView cluster={cluster} />
      ) : incident ? (
        <IncidentView cluster={cluster} event={incident} />
      ) : (
        <NotFound />
      )}
      {action && <ActionDialog action={action} cluster={cluster} stale={stale} onClose={() => setAction(undefined)} />}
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
          In progress since {dateTime(startedAt)}: {words(kind)} {instance && `(${instance})`}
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
