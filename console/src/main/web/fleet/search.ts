import type { Row } from "../api/types";
import type { FleetEntry } from "./health";

const WITH_PORT = /^(?:\[(.+)\]|([^:]+)):\d+$/;

const addressOf = ({ host, port }: Row) => `${host.includes(":") ? `[${host}]` : host}:${port}`;

/** How well a word fits: 0 is a name or address in full, 1 a host with another port, such as a service's, and 2 a part. */
function distance({ cluster, health }: FleetEntry, word: string): number {
  const names = [cluster.name, ...cluster.rows.flatMap((row) => [row.instance, row.host, addressOf(row)])];
  const lowered = names.map((name) => name.toLowerCase());
  if (lowered.includes(word)) return 0;
  const [, bracketed, plain] = WITH_PORT.exec(word) ?? [];
  if (cluster.rows.some(({ host }) => host.toLowerCase() === (bracketed ?? plain))) return 1;
  return [...lowered, health.label.toLowerCase()].some((text) => text.includes(word)) ? 2 : Infinity;
}

/**
 * The entries that have every word of `text` in their health, or in the name or address of an instance. They keep their
 * order, but full matches come first: pg-app1 before a troubled pg-app12.
 */
export function search(entries: FleetEntry[], text: string): FleetEntry[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean);
  return entries
    .map((entry) => ({ entry, total: words.reduce((sum, word) => sum + distance(entry, word), 0) }))
    .filter(({ total }) => total < Infinity)
    .sort((a, b) => a.total - b.total)
    .map(({ entry }) => entry);
}
