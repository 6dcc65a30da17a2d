import type { Session } from "../api/types";
import { UserCode, UserText } from "../parts/UserText";
import { age } from "./figures";
import { clientOf, isActive, stateOf, stateSince, userOf, wayOf } from "./sessions";

/** What a session does, for how long, and for whom. */
export function SessionFacts({ session, at }: { session: Session; at: string }) {
  const { lock, transactionStart, application, statement, origin } = session;
  const since = stateSince(session);
  const client = clientOf(session);
  const way = wayOf(session);
  return (
    <>
      <p className="doing">
        <UserText>{stateOf(session)}</UserText>
      </p>
      <dl className="session-facts">
        {since && <Fact name={lock ? "Waiting for" : "In this state for"} value={age(since, at)} />}
        {transactionStart && <Fact name="Transaction age" value={age(transactionStart, at)} />}
        {lock && <Fact name="Blocked by" value={lock.blockedBy.map(blockerName).join(", ") || "unknown"} />}
        <Fact name="User" value={userOf(session)} />
        {application && <Fact name="Application" value={application} />}
        {client && <Fact name={origin.sharedConnection ? "Client of this transaction" : "Client"} value={client} />}
        {way.length > 0 && <Fact name="Via" value={way.join(" → ")} />}
      </dl>
      {statement && (
        <div className="statement">
          {!isActive(session) && <span className="muted">Last statement</span>}
          <UserCode text={statement} />
        </div>
      )}
    </>
  );
}

const blockerName = (pid: number) => (pid === 0 ? "a prepared transaction" : String(pid));

function Fact({ name, value }: { name: string; value: string }) {
  return (
    <div>
      <dt>{name}</dt>
      <dd>
        <UserText>{value}</UserText>
      </dd>
    </div>
  );
}
