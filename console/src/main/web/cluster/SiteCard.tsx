import { clusterPath } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, Site } from "../api/types";
import { Badge, Card, Figure, Loaded, Notice } from "../parts/common";
import { bytes, seconds } from "../parts/format";

/** For a cluster that has another site. */
export function SiteCard({ cluster }: { cluster: Cluster }) {
  const status = useResource<Site>(clusterPath(cluster.name, "/site"), { everyMs: 2000, version: cluster.sequence });
  return (
    <Card title="Two sites">
      <Loaded from={status}>
        {(site) => (
          <>
            <dl className="figures">
              <Figure label="Direction" note={`${site.role} in generation ${site.generation}`}>
                {site.role === "writable" ? `${site.cluster} → ${site.peer}` : `${site.peer} → ${site.cluster}`}
              </Figure>
              <Figure label="Link">
                {site.streaming ? "streaming" : <Badge tone="critical">not streaming</Badge>}
              </Figure>
              <Figure label="Lag" note={seconds(site.lagSeconds)}>
                {bytes(site.lagBytes)}
              </Figure>
              <Figure label="A switch would be" note={site.bothChecked ? undefined : "by this cluster's checks alone"}>
                {site.switchAccepted ? "accepted" : "refused"}
              </Figure>
            </dl>
            {site.token && (
              <p>
                Token: <code>{site.token}</code>
              </p>
            )}
            {[...site.refusals, ...site.problems].map((text) => (
              <Notice key={text} tone="warning">
                {text}
              </Notice>
            ))}
          </>
        )}
      </Loaded>
    </Card>
  );
}
