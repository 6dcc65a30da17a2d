import { useEffect, useState } from "react";
import { asApiError, clusterPath, get } from "../api/client";
import { type Resource, useVisible } from "../api/resource";
import type { Logs } from "../api/types";
import { type Feed, FIRST_ENTRIES, MOST_ENTRIES, withAnswer } from "./feed";
import type { Filter } from "./filter";

const EVERY_MS = 2000;
const WHILE_BEHIND_MS = 250;

/**
 * Reads the newest entries once. With `follow` it then reads what is added, unless the tab is hidden.
 * Another filter needs a new component, because the entries and the cursor belong to this one.
 */
export function useFeed(cluster: string, filter: Filter, follow: boolean): Resource<Feed> {
  const [result, setResult] = useState<Resource<Feed>>({});
  const visible = useVisible();
  const { data: feed, error } = result;
  const { instance, source, grep } = filter;
  const first = error && !follow ? undefined : { ...filter, lines: FIRST_ENTRIES };
  const next =
    follow && feed?.cursor ? { instance, source, grep, lines: MOST_ENTRIES, cursor: feed.cursor } : undefined;
  const query = feed ? next : first;
  const isRefused = error?.status !== undefined && error.status < 500 && error.status !== 429;
  const path = query && visible && !isRefused ? clusterPath(cluster, "/logs", query) : undefined;

  useEffect(() => {
    if (path === undefined) return undefined;
    let superseded = false;
    const read = () =>
      get<Logs>(path).then(
        (answer) => superseded || setResult({ data: withAnswer(result.data, answer), receivedAt: Date.now() }),
        (failure: unknown) => superseded || setResult({ ...result, error: asApiError(failure) }),
      );
    const pause = result.error ? EVERY_MS : !result.data ? 0 : result.data.isBehind ? WHILE_BEHIND_MS : EVERY_MS;
    const timer = setTimeout(read, pause);
    return () => {
      superseded = true;
      clearTimeout(timer);
    };
  }, [path, result]);

  return result;
}
