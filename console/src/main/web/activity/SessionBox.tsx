import type { ReactNode } from "react";
import type { Session } from "../api/types";
import { SessionFacts } from "./SessionFacts";

/** What the boxes of one member have in common. */
export interface Server {
  /** Its time. */
  at: string;
  buttons: (session: Session) => ReactNode;
}

interface Props {
  session: Session;
  server: Server;
  className?: string;
  badges?: ReactNode;
}

export function SessionBox({ session, server, className = "", badges }: Props) {
  return (
    <div className={`session stack ${className}`} role="group" aria-label={`Session ${session.pid}`}>
      <div className="spread">
        <div className="row">
          <strong>PID {session.pid}</strong>
          {badges}
        </div>
        <div className="row">{server.buttons(session)}</div>
      </div>
      <SessionFacts session={session} at={server.at} />
    </div>
  );
}
