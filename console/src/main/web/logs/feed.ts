// The entries that the page holds: the newest at first, and then those that follow.
import type { LogEntry, LogNote, Logs } from "../api/types";

export const FIRST_ENTRIES = 200;
export const MOST_ENTRIES = 1000;
const MOST_GAPS = 10;

export interface Feed {
  /** The oldest first. */
  entries: { id: number; entry: LogEntry }[];
  /** How many have arrived, with those that were dropped. */
  received: number;
  /** Whether older entries match too. */
  hasOlder: boolean;
  /** Whether the last answer has left newer entries unread. */
  isBehind: boolean;
  /** Those of the last answer. */
  unreachable: LogNote[];
  /** Those of all answers, since their entries are still shown. */
  gaps: LogNote[];
  /** The members that the first answer lacks. Following them does not make up for that. */
  missed: string[];
  cursor?: string;
}

/** @param feed absent for the first answer */
export function withAnswer(feed: Feed | undefined, { entries, notes, more, cursor }: Logs): Feed {
  const received = feed?.received ?? 0;
  // A member that was unreachable delivers entries that are older than the others' last.
  const all = [...(feed?.entries ?? []), ...entries.map((entry, index) => ({ id: received + index, entry }))].sort(
    (a, b) => Date.parse(a.entry.time) - Date.parse(b.entry.time),
  );
  const unreachable = notes.filter(({ kind }) => kind === "unreachable");
  const gaps = [...(feed?.gaps ?? []), ...notes.filter(({ kind }) => kind !== "unreachable")];
  const distinct = [...new Map(gaps.map((gap) => [`${gap.instance} ${gap.message}`, gap])).values()];
  return {
    entries: all.slice(-MOST_ENTRIES),
    received: received + entries.length,
    hasOlder: (feed ? feed.hasOlder : more) || all.length > MOST_ENTRIES,
    isBehind: feed !== undefined && more,
    unreachable,
    gaps: distinct.slice(-Math.max(MOST_GAPS, notes.length, feed?.gaps.length ?? 0)),
    missed: feed?.missed ?? unreachable.map(({ instance }) => instance),
    cursor,
  };
}

/** What is missing from the entries, as sentences. */
export function notesOf({ unreachable, gaps, missed }: Feed): string[] {
  const returned = missed.filter((member) => !unreachable.some(({ instance }) => instance === member));
  return [
    ...[...unreachable, ...gaps].map(({ instance, message }) => `${instance}: ${message}`),
    ...returned.map((member) => `${member} was unreachable at first. Search again for its earlier entries.`),
  ];
}
