import { useState } from "react";
import { ActionButton } from "../actions/ActionButton";
import { clusterPath } from "../api/client";
import { type Resource, useResource, useStale } from "../api/resource";
import type { Activity, Cluster, Session } from "../api/types";
import { Age, Freshness, Loading, Notice } from "../parts/common";
import { dateTime } from "../parts/format";
import { setQuery, useLocation } from "../shell/location";
import { actionOf, type Ending, verbsFor } from "./ending";
import { EndingDialog } from "./EndingDialog";
import { MemberCard } from "./MemberCard";
import { StatementsCard } from "./StatementsCard";
import { TablesCard } from "./TablesCard";

const EVERY_MS = 3000;

/** A reading waits some seconds for a member that is unreachable. */
const OLD_AFTER_MS = 20_000;

/** @param stale whether the cluster's page says that it is */
export function ActivityView({ cluster, stale }: { cluster: Cluster; stale: boolean }) {
  const { query } = useLocation();
  const [search, setSearch] = useState("");
  const all = query.has("all");
  const [paused, setPaused] = useState<Resource<Activity>>();
  const [ending, setEnding] = useState<Ending>();
  const path = paused && !ending ? undefined : clusterPath(cluster.name, "/activity");
  const live = useResource<Activity>(path, { everyMs: EVERY_MS, version: ending, keepPrevious: true });
  const old = useStale(live, OLD_AFTER_MS) && !paused;
  const { data, receivedAt } = paused ?? live;
  if (!data || !receivedAt) return <Loading error={live.error} />;

  const buttons = (instance: string) => (session: Session, at: string) =>
    verbsFor(session).map((verb) => {
      const offered = { verb, instance, session, at };
      return (
        <ActionButton key={verb} action={actionOf(offered)} stale={stale || old} onOpen={() => setEnding(offered)} />
      );
    });
  return (
    <div className="activity">
      <Freshness of={live} stale={old && !stale}>
        <div className="spread">
          <div className="row grow">
            <input
              type="search"
              aria-label="Search sessions"
              placeholder="PID, user, client, table or statement"
              value={search}
              onChange={(event) => setSearch(event.target.value)}
            />
            <label className="check">
              <input
                type="checkbox"
                checked={all}
                onChange={(event) => setQuery({ all: event.target.checked ? 1 : undefined })}
              />
              Idle and internal sessions, and all pools
            </label>
          </div>
          <div className="row refresh">
            <span className="muted">Read at {dateTime(receivedAt)}</span>
            <button onClick={() => setPaused(paused ? undefined : live)}>
              {paused ? "Resume refresh" : "Pause refresh"}
            </button>
          </div>
        </div>
        {paused && (
          <Notice tone="warning">
            The refresh is paused. These sessions were read <Age since={receivedAt} /> ago.
          </Notice>
        )}
        {!data.statementsShown && (
          <Notice tone="neutral">Statements are shown only to an admin, because they can hold users' data.</Notice>
        )}
        {data.members.map((member) => (
          <MemberCard
            key={member.instance}
            member={member}
            search={search.trim()}
            all={all}
            buttons={buttons(member.instance)}
          />
        ))}
        {data.statementsShown && <StatementsCard cluster={cluster.name} />}
        <TablesCard cluster={cluster.name} />
      </Freshness>
      {ending && (
        <EndingDialog
          ending={ending}
          cluster={cluster}
          live={live}
          stale={stale}
          onClose={() => setEnding(undefined)}
        />
      )}
    </div>
  );
}
