import { useState } from "react";
import type { Cluster } from "../api/types";
import { Notice } from "../parts/common";
import { useCaller } from "../shell/caller";
import { setQuery, useLocation } from "../shell/location";
import { EntriesCard } from "./EntriesCard";
import { type Filter, filterOf } from "./filter";
import { FilterForm } from "./FilterForm";

export function LogsView({ cluster }: { cluster: Cluster }) {
  const caller = useCaller();
  const { query } = useLocation();
  const [searches, setSearches] = useState(0);
  if (!caller.operations.includes("GET /v1/clusters/{name}/logs")) {
    return (
      <Notice tone="neutral">
        Logs are shown only to an admin, because they quote statements and their data. Your role is {caller.role}; sign
        in with an admin's token to read them.
      </Notice>
    );
  }
  const filter = filterOf(query);
  const search = (next: Filter) => {
    setQuery(next);
    setSearches(searches + 1);
  };
  return (
    <>
      <FilterForm filter={filter} members={cluster.rows.map(({ instance }) => instance)} onSearch={search} />
      <EntriesCard
        key={JSON.stringify([filter, searches])}
        cluster={cluster.name}
        filter={filter}
        follow={query.has("follow") && !filter.until}
      />
    </>
  );
}
