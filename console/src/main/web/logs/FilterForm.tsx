import { useEffect, useRef } from "react";
import type { LogEntry } from "../api/types";
import { type Filter, filterOf } from "./filter";

const SOURCES: Record<LogEntry["source"], string> = {
  postgres: "PostgreSQL",
  agent: "Agent",
  watchdog: "Watchdog",
  haproxy: "HAProxy",
  pgbouncer: "PgBouncer",
  pgbackrest: "pgBackRest",
  exporter: "Exporters",
  other: "Other",
};

interface Props {
  filter: Filter;
  members: string[];
  onSearch: (filter: Filter) => void;
}

export function FilterForm({ filter, members, onSearch }: Props) {
  const form = useRef<HTMLFormElement>(null);
  // The link can change without the form. A new form would take the focus away.
  const { grep, since, until } = filter;
  useEffect(() => {
    for (const [name, value] of Object.entries({ grep, since, until })) {
      const input = form.current?.elements.namedItem(name);
      if (input instanceof HTMLInputElement) input.value = value;
    }
  }, [grep, since, until]);
  const search = (event: React.SyntheticEvent) => {
    event.preventDefault();
    if (form.current) onSearch(filterOf(new FormData(form.current)));
  };
  const text = { spellCheck: false, autoComplete: "off", autoCapitalize: "none" };
  return (
    <form ref={form} className="log-filter" role="search" onSubmit={search}>
      <label>
        Member
        <select name="instance" value={filter.instance} onChange={search}>
          <Options known={members.map((member) => [member, member])} chosen={filter.instance} />
        </select>
      </label>
      <label>
        Source
        <select name="source" value={filter.source} onChange={search}>
          <Options known={Object.entries(SOURCES)} chosen={filter.source} />
        </select>
      </label>
      <label>
        Since
        <input name="since" placeholder="2h or 2026-01-31" {...text} />
      </label>
      <label>
        Until
        <input name="until" placeholder="now" {...text} />
      </label>
      <label className="pattern">
        Regular expression
        <input name="grep" maxLength={500} placeholder="deadlock|still waiting" {...text} />
      </label>
      <button className="primary">Search</button>
    </form>
  );
}

/** A link may name several sources, or a member that has been removed. */
function Options({ known, chosen }: { known: [value: string, label: string][]; chosen: string }) {
  const options = new Map([["", "All"], ...known]);
  if (!options.has(chosen)) options.set(chosen, chosen);
  return [...options].map(([value, label]) => (
    <option key={value} value={value}>
      {label}
    </option>
  ));
}
