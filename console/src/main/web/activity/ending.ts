// Canceling a statement and terminating a session.
import type { Action } from "../actions/actions";
import type { Activity, Session } from "../api/types";
import { isActive } from "./sessions";

export interface Ending {
  verb: "Cancel" | "Terminate";
  instance: string;
  /** As the user saw it. */
  session: Session;
  /** The server's time then. */
  at: string;
}

export function verbsFor(session: Session): Ending["verb"][] {
  if (session.internal) return [];
  return isActive(session) ? ["Cancel", "Terminate"] : ["Terminate"];
}

export const actionOf = ({ verb, instance, session }: Ending): Action => ({
  label: verb,
  route: `/instances/{id}/sessions/{pid}/${verb.toLowerCase()}`,
  instance,
  session: { pid: session.pid },
});

/**
 * Why the command would no longer hit what the user saw. The server binds a command to its plan, but makes that plan
 * for whatever has the process ID by then.
 */
export function obstacleTo({ verb, instance, session: seen }: Ending, activity: Activity): string | undefined {
  const server = activity.members.find((member) => member.instance === instance)?.server;
  if (!server) return `The sessions of ${instance} cannot be read.`;
  const now = server.sessions.find(({ pid }) => pid === seen.pid);
  if (!now && server.omitted > 0) return "This session is no longer among those that are listed.";
  if (now?.backendStart !== seen.backendStart) return "This session has ended.";
  const sameState = now.stateChange === seen.stateChange;
  if (verb === "Cancel") return sameState ? undefined : "This statement has ended.";
  const { client, sharedConnection } = seen.origin;
  const mayBeShared = sharedConnection || (client === undefined && seen.type === "client backend");
  const sameTransaction = seen.transactionStart ? now.transactionStart === seen.transactionStart : sameState;
  const otherClient = now.origin.client !== client && !(seen.transactionStart && sameTransaction);
  if (mayBeShared ? !sameTransaction : otherClient) return "This pooled connection may serve another client by now.";
  return undefined;
}
