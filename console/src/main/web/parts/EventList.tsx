import type { HistoryLine } from "../api/types";
import { clusterLink } from "../shell/location";
import { dateTime, timeOfDay } from "./format";

interface Props {
  cluster: string;
  lines: HistoryLine[];
  selected?: number;
}

export function EventList({ cluster, lines, selected }: Props) {
  return (
    <ol className="events">
      {lines.map((line) => (
        <li key={line.sequence} aria-current={line.sequence === selected || undefined}>
          <a href={clusterLink(cluster, "/history", { at: line.sequence })}>#{line.sequence}</a>
          <time dateTime={line.at}>
            {dateTime(line.at).slice(5, 10)} {timeOfDay(line.at)}
          </time>
          <span>
            {line.text}
            {line.requested && <span className="muted"> ({line.requested})</span>}
          </span>
        </li>
      ))}
    </ol>
  );
}
