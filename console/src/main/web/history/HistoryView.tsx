import { useEffect, useState } from "react";
import { asApiError, clusterPath, get } from "../api/client";
import { useResource } from "../api/resource";
import type { Cluster, HistoryLine, Incident, State } from "../api/types";
import { pastNodes } from "../cluster/drawing";
import { Topology } from "../cluster/Topology";
import { Badge, Card, Loaded, Notice } from "../parts/common";
import { EventList } from "../parts/EventList";
import { dateTime } from "../parts/format";
import { clusterLink, positiveInteger, setQuery, useLocation } from "../shell/location";
import { Availability, IncidentTable, toneOfIncident } from "./incidents";

const NEIGHBOURS = 4;
const INCIDENTS = 100;

export function HistoryView({ cluster }: { cluster: Cluster }) {
  const { name, sequence: last } = cluster;
  const wanted = positiveInteger(useLocation().query.get("at"));
  const at = Math.min(wanted ?? last, last);
  const past = useResource<State>(clusterPath(name, "/state", { at }), { keepPrevious: true });
  const from = Math.max(1, Math.min(at - NEIGHBOURS, last - 2 * NEIGHBOURS));
  const lines = useResource<HistoryLine[]>(clusterPath(name, "/history", { from, limit: 2 * NEIGHBOURS + 1 }), {
    keepPrevious: true,
    version: last,
  });
  const incidents = useResource<Incident[]>(clusterPath(name, "/incidents", { limit: INCIDENTS }), { version: last });
  const shown = lines.data?.find((line) => line.sequence === past.data?.sequence);
  const during = incidents.data?.find((incident) => incident.id <= at && at <= incident.last_sequence);

  return (
    <>
      <Card title="Timeline" aside={<GoToTime cluster={name} />}>
        <Slider cluster={name} at={at} last={last} incidents={incidents.data ?? []} />
        <div className="row">
          <button disabled={at <= 1} onClick={() => setQuery({ at: at - 1 })}>
            Previous event
          </button>
          <button disabled={at >= last} onClick={() => setQuery({ at: at + 1 })}>
            Next event
          </button>
          <button disabled={wanted === undefined} onClick={() => setQuery({ at: undefined })}>
            Follow latest
          </button>
          <span className="muted">
            Event {at} of {last}
          </span>
          {during && <a href={clusterLink(name, `/incidents/${during.id}`)}>Explain this incident</a>}
        </div>
      </Card>
      <div className="columns even">
        <Card
          title={`Topology after event ${past.data?.sequence ?? at}`}
          aside={shown && <Badge tone={shown.sequence < last ? "warning" : "neutral"}>{dateTime(shown.at)}</Badge>}
        >
          <Loaded from={past}>
            {({ state, sequence }) => (
              <>
                <Topology
                  nodes={pastNodes(
                    state,
                    incidents.data?.filter(({ id }) => id <= sequence),
                  )}
                />
                <p className="muted">
                  Timeline {state.leader?.timeline ?? "–"} · epoch {state.epoch}
                  {state.paused && " · paused"}
                  {state.standstill && ` · failover blocked: ${state.standstill.sentence}`}
                </p>
              </>
            )}
          </Loaded>
        </Card>
        <Card title="Events" aside={<span className="muted">UTC</span>}>
          <Loaded from={lines}>{(all) => <EventList cluster={name} lines={all} selected={at} />}</Loaded>
        </Card>
      </div>
      <Card title="Incidents" aside={incidents.data?.length === INCIDENTS && `the last ${INCIDENTS}`}>
        <Availability cluster={cluster} />
        <Loaded from={incidents}>{(all) => <IncidentTable cluster={name} incidents={all} />}</Loaded>
      </Card>
    </>
  );
}

/** One step is one event, so that a failover of a second gets as much room as a quiet month. */
function Slider({
  cluster,
  at,
  last,
  incidents,
}: {
  cluster: string;
  at: number;
  last: number;
  incidents: Incident[];
}) {
  const [dragged, setDragged] = useState<number>();
  // Browsers limit how often a page may change its address.
  useEffect(() => {
    if (dragged === undefined) return undefined;
    const timer = setTimeout(() => {
      setQuery({ at: dragged });
      setDragged(undefined);
    }, 40);
    return () => clearTimeout(timer);
  }, [dragged]);
  const percent = (events: number) => `${(100 * events) / Math.max(1, last - 1)}%`;
  return (
    <div className="slider">
      <div className="bands">
        {incidents.map((incident) => (
          <a
            key={incident.id}
            className={toneOfIncident(incident)}
            style={{ left: percent(incident.id - 1), width: percent(incident.last_sequence - incident.id) }}
            href={clusterLink(cluster, `/incidents/${incident.id}`)}
            title={`${dateTime(incident.started_at)}: ${incident.summary}`}
            tabIndex={-1}
          >
            <span>{incident.kind}</span>
          </a>
        ))}
      </div>
      <input
        type="range"
        aria-label="Event"
        min={1}
        max={last}
        value={dragged ?? at}
        onChange={(event) => setDragged(event.target.valueAsNumber)}
      />
    </div>
  );
}

function GoToTime({ cluster }: { cluster: string }) {
  const [time, setTime] = useState("");
  const [problem, setProblem] = useState<string>();
  const submit = async (event: React.FormEvent) => {
    event.preventDefault();
    try {
      const at = new Date(`${time}Z`).toISOString();
      const { sequence } = await get<State>(clusterPath(cluster, "/state", { at }));
      setProblem(sequence === 0 ? "The cluster did not exist yet." : undefined);
      if (sequence > 0) setQuery({ at: sequence });
    } catch (failure) {
      setProblem(asApiError(failure).message);
    }
  };
  return (
    <form className="row" onSubmit={submit}>
      {problem && <Notice tone="critical">{problem}</Notice>}
      <label className="row">
        Time (UTC)
        <input
          type="datetime-local"
          step={1}
          max="9999-12-31T23:59:59"
          required
          value={time}
          onChange={(event) => setTime(event.target.value)}
        />
      </label>
      <button>Go</button>
    </form>
  );
}
