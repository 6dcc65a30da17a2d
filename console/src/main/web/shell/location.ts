// Every view is a fragment such as #/clusters/pg-test/history?at=12, so the server needs no routes for them.
import { useEffect, useSyncExternalStore } from "react";
import { type Query, withQuery } from "../api/client";

function onHashChange(listener: () => void) {
  window.addEventListener("hashchange", listener);
  return () => window.removeEventListener("hashchange", listener);
}

function parse(hash: string) {
  const [path = "", ...query] = hash.replace(/^#/, "").split("?");
  return { segments: path.split("/").filter(Boolean), query: new URLSearchParams(query.join("?")) };
}

export const useLocation = () => parse(useSyncExternalStore(onHashChange, () => location.hash));

export const clusterLink = (name: string, below = "", query?: Query) => withQuery(`#/clusters/${name}${below}`, query);

/** Changes parameters of the current view without adding to the browser's history. */
export function setQuery(changes: Query) {
  const { segments, query } = parse(location.hash);
  history.replaceState(null, "", withQuery(`#/${segments.join("/")}`, { ...Object.fromEntries(query), ...changes }));
  window.dispatchEvent(new HashChangeEvent("hashchange"));
}

export function positiveInteger(text: string | null | undefined): number | undefined {
  return text && /^[1-9]\d{0,14}$/.test(text) ? Number(text) : undefined;
}

export function useTitle(title: string) {
  useEffect(() => {
    document.title = `${title} · Matriarch`;
  }, [title]);
}
