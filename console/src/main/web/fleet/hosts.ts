import type { Host } from "../api/types";

const hasWork = ({ phase }: Host) => phase !== undefined && phase !== "ended";

function rank(host: Host) {
  if (hasWork(host) && host.phase !== "queued") return 0;
  return host.obstacle || host.failure || host.differs ? 1 : 2;
}

/** The operations that have not ended on all their hosts, and the hosts to show: those that only wait for their turn come last. */
export function hostWork(hosts: Host[]) {
  const kinds = new Map(hosts.filter(hasWork).map((host) => [host.operation, host.kind ?? ""]));
  const operations = [...kinds].map(([id, kind]) => {
    const own = hosts.filter((host) => host.operation === id);
    return { id, kind, done: own.filter((host) => !host.busy && !host.failure).length, total: own.length };
  });
  const shown = hosts.filter((host) => hasWork(host) || host.differs || (host.failure && kinds.has(host.operation)));
  return { operations, shown: shown.sort((a, b) => rank(a) - rank(b)) };
}
