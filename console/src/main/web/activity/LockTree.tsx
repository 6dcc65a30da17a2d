import { Badge } from "../parts/common";
import { age, sessionCount } from "./figures";
import { LongList } from "./LongList";
import { type Server, SessionBox } from "./SessionBox";
import { type Branch, DEEPEST, waitingSince } from "./tree";

const FIRST = 5;

/** Each cause is a box, with lines to the sessions that wait behind it. */
export function LockTree({ causes, server }: { causes: Branch[]; server: Server }) {
  return (
    <LongList items={causes} first={FIRST} className="sessions" what="at the head of a queue">
      {(cause) => <Node key={cause.pid} branch={cause} server={server} />}
    </LongList>
  );
}

function Node({ branch, server }: { branch: Branch; server: Server }) {
  const { pid, depth, session, waiters } = branch;
  const className = depth === 0 ? "cause critical" : "waiter warning";
  const badges = <Badges branch={branch} at={server.at} />;
  return (
    <li className={depth > DEEPEST ? "indirect" : undefined}>
      {session ? (
        <SessionBox session={session} server={server} className={className} badges={badges} />
      ) : (
        <div className={`session stack ${className}`}>
          <div className="row">
            <strong>{pid === 0 ? "A prepared transaction" : `PID ${pid}`}</strong>
            {badges}
          </div>
          <p>
            {pid === 0
              ? "It has no session. Find it in pg_prepared_xacts, and end it with COMMIT PREPARED or ROLLBACK PREPARED."
              : "This session had ended when the sessions were read."}
          </p>
        </div>
      )}
      {waiters.length > 0 && (
        <LongList items={waiters} first={FIRST} className="waiters" what={`waiting behind ${pid || "it"}`}>
          {(waiter) => <Node key={waiter.pid} branch={waiter} server={server} />}
        </LongList>
      )}
    </li>
  );
}

function Badges({ branch, at }: { branch: Branch; at: string }) {
  const blocks = `blocks ${sessionCount(branch.behind)}`;
  if (branch.depth > 0) return branch.behind > 0 && <Badge tone="warning">{blocks}</Badge>;
  const since = waitingSince(branch);
  return (
    <>
      <span className="badge solid">{`${branch.session?.lock?.blockedBy.length ? "Deadlock" : "Cause"}: ${blocks}`}</span>
      {since && <span>longest wait {age(since, at)}</span>}
    </>
  );
}
