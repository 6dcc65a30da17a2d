import type { ReactNode } from "react";
import type { MemberActivity, ServerActivity, Session } from "../api/types";
import { Badge, Card, Figure, Notice } from "../parts/common";
import { count } from "./figures";
import { LockTree } from "./LockTree";
import { LongList } from "./LongList";
import { Pools } from "./Pools";
import { Problems } from "./Problems";
import { type Server, SessionBox } from "./SessionBox";
import { isActive, isBusy, isIdleInTransaction, matches } from "./sessions";
import { branchesOf, pruned } from "./tree";
import { VacuumBlockers } from "./VacuumBlockers";

interface Props {
  member: MemberActivity;
  search: string;
  /** Whether idle and internal sessions are listed, and pools without a queue. */
  all: boolean;
  buttons: (session: Session, at: string) => ReactNode;
}

export function MemberCard({ member, search, all, buttons }: Props) {
  const { instance, primary, server, pools, problems } = member;
  return (
    <Card title={instance} aside={<Badge tone="neutral">{primary ? "primary" : "standby"}</Badge>}>
      {!server && <Notice tone="critical">The sessions of {instance} could not be read.</Notice>}
      <Problems problems={problems} />
      {server && (
        <>
          <Totals server={server} />
          <Sessions
            member={member}
            sessions={server.sessions}
            server={{ at: server.at, buttons: (session) => buttons(session, server.at) }}
            search={search}
            all={all}
          />
        </>
      )}
      <Pools pools={pools} all={all} />
      {server && <VacuumBlockers server={server} />}
    </Card>
  );
}

function Totals({ server }: { server: ServerActivity }) {
  const users = server.sessions.filter(({ internal }) => !internal);
  const waiting = users.filter(({ lock }) => lock).length;
  return (
    <>
      <dl className="figures">
        <Figure label="Connections">{`${count(server.connections)} of ${count(server.maxConnections)}`}</Figure>
        <Figure label="Running">{count(users.filter((session) => isActive(session) && !session.lock).length)}</Figure>
        <Figure label="Waiting for a lock">{count(waiting)}</Figure>
        <Figure label="Idle in transaction">{count(users.filter(isIdleInTransaction).length)}</Figure>
      </dl>
      {server.omitted > 0 && (
        <Notice tone="warning">
          Only {count(server.sessions.length)} of {count(server.sessions.length + server.omitted)} sessions were read:
          first those that block or wait, then the oldest transactions.
        </Notice>
      )}
    </>
  );
}

interface SessionsProps extends Pick<Props, "member" | "search" | "all"> {
  sessions: Session[];
  server: Server;
}

function Sessions({ member: { lockTree }, sessions, server, search, all }: SessionsProps) {
  const wanted = (session: Session) => matches(session, search);
  const whole = branchesOf(lockTree, sessions);
  const causes = search ? pruned(whole, wanted) : whole;
  const inTree = new Set(lockTree.map(({ pid }) => pid));
  const others = sessions.filter((session) => !inTree.has(session.pid) && (all || isBusy(session)) && wanted(session));
  return (
    <>
      {causes.length > 0 && (
        <div className="stack tight">
          <h3>Lock waits</h3>
          <LockTree causes={causes} server={server} />
        </div>
      )}
      {others.length > 0 && (
        <div className="stack tight">
          <h3>{causes.length > 0 ? "Other sessions" : "Sessions"}</h3>
          <LongList items={others} first={10} className="sessions" what="not shown">
            {(session) => (
              <li key={session.pid}>
                <SessionBox
                  session={session}
                  server={server}
                  badges={session.internal && <Badge tone="neutral">internal</Badge>}
                />
              </li>
            )}
          </LongList>
        </div>
      )}
      {causes.length + others.length === 0 && (
        <p className="muted">
          {search ? "No listed session matches the search." : "No client runs a statement or has a transaction open."}
        </p>
      )}
    </>
  );
}
