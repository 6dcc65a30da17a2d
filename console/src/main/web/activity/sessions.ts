import type { Session } from "../api/types";

export const isActive = ({ state }: Session) => state === "active";

export const isIdleInTransaction = ({ state }: Session) => state?.startsWith("idle in") ?? false;

/** Whether it is listed without a request for idle and internal sessions. */
export const isBusy = ({ internal, state = "idle" }: Session) => !internal && state !== "idle";

export const userOf = ({ role, type, database }: Session) => `${role ?? type}${database ? `@${database}` : ""}`;

export function stateOf(session: Session): string {
  const { lock, state, type, waitEvent } = session;
  if (lock) return `waits for ${lock.mode} on ${lock.object}`;
  return isActive(session) && waitEvent ? `active (${waitEvent})` : (state ?? type);
}

/** When the state that `stateOf` names began. */
export const stateSince = ({ lock, stateChange }: Session) => lock?.since ?? stateChange;

export const clientOf = ({ origin, type }: Session) =>
  origin.client ?? (type === "client backend" ? "unknown" : undefined);

/** The proxies from the client to the server; for an unknown client at least the address that PostgreSQL sees. */
export const wayOf = ({ origin, peer }: Session) =>
  origin.via.length === 0 && origin.client === undefined && peer ? [peer] : origin.via;

/** Whether each word of `search` occurs in what the page shows of the session. */
export function matches(session: Session, search: string): boolean {
  const { pid, application, statement } = session;
  const shown = [pid, userOf(session), stateOf(session), clientOf(session), ...wayOf(session), application, statement];
  const text = shown.join(" ").toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.includes(word));
}
