import type { ReplayedDatabaseSpec } from "../api/types";

/** A libpq URI with every host, because each of them serves the port. It has no password. */
export function connectionString(
  hosts: string[],
  port: number,
  database?: Pick<ReplayedDatabaseSpec, "name" | "owner">,
): string {
  const addresses = hosts.map((host) => `${host.includes(":") ? `[${host}]` : host}:${port}`).join(",");
  const user = database?.owner ? `${encodeURIComponent(database.owner)}@` : "";
  return `postgresql://${user}${addresses}/${encodeURIComponent(database?.name ?? "postgres")}`;
}
