import type { ReplayedDatabaseSpec, Service } from "../api/types";

/** Without a timeout, libpq waits minutes for a lost host before it tries the next. */
const CONNECT_TIMEOUT_SECONDS = 10;

/** The health checks that only the leader passes. */
const LEADER_CHECKS = ["/", "/primary", "/master", "/read-write", "/leader"];

/** A libpq URI with every host, because each of them serves the port. It has no password. */
export function connectionString(
  hosts: string[],
  port: number,
  database?: Pick<ReplayedDatabaseSpec, "name" | "owner">,
): string {
  const addresses = hosts.map((host) => `${host.includes(":") ? `[${host}]` : host}:${port}`).join(",");
  const user = database?.owner ? `${encodeURIComponent(database.owner)}@` : "";
  const name = encodeURIComponent(database?.name ?? "postgres");
  return `postgresql://${user}${addresses}/${name}?connect_timeout=${CONNECT_TIMEOUT_SECONDS}`;
}

/** Whether every connection to the service can write. No member of a standby cluster can. */
export function takesWrites({ check }: Pick<Service, "check">, isStandbyCluster: boolean): boolean {
  return !isStandbyCluster && LEADER_CHECKS.includes(check.replace(/\?.*/, ""));
}
