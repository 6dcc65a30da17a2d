import { useEffect, useRef, useState, useSyncExternalStore } from "react";
import { type ApiError, asApiError, get } from "./client";

export interface Resource<T> {
  /** The last good response, also after an error. */
  data?: T;
  /** When it arrived, in milliseconds since 1970. */
  receivedAt?: number;
  /** When it was requested, by `performance.now()`. */
  requestedAt?: number;
  error?: ApiError;
}

interface Options {
  /** Pause between requests. It grows with the response time, so that a slow server is asked less often. */
  everyMs?: number;
  /** Any change causes a request. */
  version?: unknown;
  /** Return the data of the previous path until that of the new one arrives. */
  keepPrevious?: boolean;
}

const RETRY_MS = 2000;

function onVisibilityChange(listener: () => void) {
  document.addEventListener("visibilitychange", listener);
  return () => document.removeEventListener("visibilitychange", listener);
}

export const useVisible = () => useSyncExternalStore(onVisibilityChange, () => !document.hidden);

export const isTransient = ({ status }: ApiError) => status === undefined || status === 429 || status >= 500;

/** Reads `path`, with at most one request in flight, and none while the tab is hidden. */
export function useResource<T>(path: string | undefined, options: Options = {}): Resource<T> {
  const { everyMs, version, keepPrevious } = options;
  const [result, setResult] = useState<Resource<T> & { path?: string }>({});
  const inFlight = useRef<Promise<unknown>>(undefined);
  const visible = useVisible();

  useEffect(() => {
    if (path === undefined || !visible) return undefined;
    let superseded = false;
    let timer: number | undefined;
    const again = (ms: number) => (timer = superseded ? undefined : window.setTimeout(load, ms));
    const request = async () => {
      const requestedAt = performance.now();
      try {
        const data = await get<T>(path);
        setResult({ path, data, requestedAt, receivedAt: Date.now() });
        if (everyMs) again(Math.max(everyMs, Math.min(2 * (performance.now() - requestedAt), 2 * everyMs)));
      } catch (failure) {
        const error = asApiError(failure);
        setResult((last) => (last.path === path ? { ...last, error } : { path, error }));
        if (everyMs || isTransient(error)) again(Math.max(everyMs ?? 0, RETRY_MS));
      }
    };
    const load = async () => {
      await inFlight.current;
      if (!superseded) inFlight.current = request();
    };
    void load();
    return () => {
      superseded = true;
      clearTimeout(timer);
    };
  }, [path, everyMs, version, visible]);

  return result.path === path || keepPrevious ? result : {};
}

/** Whether there is data, and its last refresh failed or it is older than `maxAgeMs`. */
export function useStale({ receivedAt, error }: Resource<unknown>, maxAgeMs: number): boolean {
  const [expired, setExpired] = useState<number>();
  useEffect(() => {
    if (receivedAt === undefined) return undefined;
    const timer = setTimeout(() => setExpired(receivedAt), receivedAt + maxAgeMs - Date.now());
    return () => clearTimeout(timer);
  }, [receivedAt, maxAgeMs]);
  return receivedAt !== undefined && (error !== undefined || expired === receivedAt);
}
