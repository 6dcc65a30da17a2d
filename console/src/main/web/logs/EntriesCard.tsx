import { memo } from "react";
import { useStale } from "../api/resource";
import type { LogEntry } from "../api/types";
import { Card, Loading, Notice } from "../parts/common";
import { dateTime, timeOfDay } from "../parts/format";
import { plainLine } from "../parts/text";
import { UserCode, UserText } from "../parts/UserText";
import { setQuery } from "../shell/location";
import { type Feed, MOST_ENTRIES, notesOf } from "./feed";
import type { Filter } from "./filter";
import { useFeed } from "./useFeed";

/** A reading waits some seconds for a member that is unreachable. */
const OLD_AFTER_MS = 20_000;

export function EntriesCard({ cluster, filter, follow }: { cluster: string; filter: Filter; follow: boolean }) {
  const logs = useFeed(cluster, filter, follow);
  const old = useStale(logs, OLD_AFTER_MS);
  const { data: feed, receivedAt, error } = logs;
  const toggle = filter.until ? (
    <button onClick={() => setQuery({ until: undefined })}>Back to the newest</button>
  ) : (
    <button onClick={() => setQuery({ follow: follow ? undefined : 1 })}>{follow ? "Stop following" : "Follow"}</button>
  );
  return (
    <Card title="Log entries" aside={toggle}>
      {!feed || !receivedAt ? (
        <Loading error={error} />
      ) : (
        <>
          <p className="muted">
            Read at {dateTime(receivedAt)}. The newest entry is first.
            {follow && feed.isBehind && " Newer entries are still being read; search again to skip to the newest."}
          </p>
          {follow && old && (
            <Notice tone="critical">
              Newer entries are missing: {error?.message ?? "the orchestrator has not answered"}.
            </Notice>
          )}
          {follow && !feed.cursor && (
            <Notice tone="warning">So many logs cannot be followed. Choose a member or a source.</Notice>
          )}
          {notesOf(feed).map((note, index) => (
            <Notice key={index} tone="warning">
              <UserText>{note}</UserText>
            </Notice>
          ))}
          <Entries feed={feed} />
        </>
      )}
    </Card>
  );
}

/** The cluster's page is rendered every second, which a thousand entries need not be. */
const Entries = memo(function Entries({ feed: { entries, received, hasOlder } }: { feed: Feed }) {
  const oldest = entries[0]?.entry;
  if (!oldest) return <p>No entry that was read matches.</p>;
  return (
    <>
      <ul className="log">{entries.map(({ id, entry }) => <Entry key={id} entry={entry} />).reverse()}</ul>
      {hasOlder && (
        <div className="row">
          <span>
            {received > entries.length
              ? `The page keeps the newest ${MOST_ENTRIES} entries, and has dropped ${received - entries.length}.`
              : "Older entries are not shown."}
          </span>
          <button onClick={() => setQuery({ until: oldest.time })}>Show older entries</button>
        </div>
      )}
    </>
  );
});

const Entry = memo(function Entry({ entry }: { entry: LogEntry }) {
  const { time, estimated, instance, source, file, text, truncated } = entry;
  return (
    <li>
      <div className="origin">
        <time dateTime={time}>{`${estimated ? "at or before " : ""}${time.slice(0, 10)} ${timeOfDay(time)}`}</time>
        <strong>{instance}</strong>
        <span title={plainLine(file)}>{source}</span>
      </div>
      <div>
        <UserCode text={text} characters={800} lines={8} />
        {truncated && <p className="muted">The rest of this entry was too long to be read.</p>}
      </div>
    </li>
  );
});
