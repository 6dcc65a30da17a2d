import { useEffect, useRef, useState } from "react";
import { clusterPath, send } from "./client";
import { useVisible } from "./resource";

const RECONNECT_MS = 5000;

/** The `id` of the last complete server-sent event in `text`, and the text after that event. */
export function lastEventId(text: string): { id?: number; rest: string } {
  const frames = text.split("\n\n");
  const rest = frames.pop() ?? "";
  const ids = frames.flatMap((frame) => /^id: (\d+)$/m.exec(frame)?.[1] ?? []);
  return { id: ids.length > 0 ? Number(ids.at(-1)) : undefined, rest };
}

/**
 * The sequence number of the last event that the cluster's stream has announced. It only makes the page refresh sooner:
 * polling goes on when the stream is refused or lost. EventSource cannot send a token, hence fetch. A hidden tab gives its
 * stream up, because a browser has only six connections to a server.
 *
 * @param known the latest sequence number that the page has; no stream is opened before there is one
 */
export function useAnnouncedSequence(cluster: string, known: number | undefined): number | undefined {
  const [announced, setAnnounced] = useState<number>();
  const latest = useRef(0);
  const wanted = useVisible() && known !== undefined;
  useEffect(() => {
    latest.current = known ?? 0;
  }, [known]);

  useEffect(() => {
    if (!wanted) return undefined;
    const abort = new AbortController();
    let timer: number | undefined;
    const follow = async () => {
      const path = clusterPath(cluster, "/events/stream", { from: latest.current + 1 });
      const response = await send(path, { signal: abort.signal });
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
      let pending = "";
      for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) {
        const { id, rest } = lastEventId(pending + chunk.value);
        pending = rest;
        if (id !== undefined) setAnnounced(id);
      }
    };
    const reconnect = () => {
      if (!abort.signal.aborted) timer = window.setTimeout(connect, RECONNECT_MS);
    };
    const connect = () => void follow().then(reconnect, reconnect);
    connect();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [cluster, wanted]);

  return announced;
}
