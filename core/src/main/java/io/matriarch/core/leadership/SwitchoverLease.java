package io.matriarch.core.leadership;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.observation.LeaderWatch.LeaderKey;
import io.matriarch.protocol.leadership.LeadershipChange;
import io.matriarch.protocol.report.AgentReport;
import java.util.Optional;

/** What a switchover needs of etcd: the primary's lease has to outlast its demotion, and the successor has to acquire the leader key. */
public record SwitchoverLease(DecisionContext context, LeadershipChange.Switchover change) {

    /** Why the switchover is aborted while the primary still serves. */
    public Optional<String> obstacle() {
        var observed = context.observed();
        if (primary().needsFailsafeMode()) {
            return Optional.of(change.from() + " cannot renew its lease in etcd");
        }
        if (!observed.isHeldBy(change.from())
                && context.hasLasted(
                        observed.keySince(), context.timings().lease().ttl())) {
            return Optional.of(
                    observed.key() instanceof LeaderKey.Unknown(var why)
                            ? "etcd is unreachable: " + why
                            : change.from() + " no longer holds the leader key");
        }
        return observed.node(change.to())
                .currentReport()
                .flatMap(AgentReport::ailment)
                .filter(AgentReport.HealthCondition.OUT_OF_REACH_OF_ETCD::equals)
                .map(condition -> change.to() + " " + condition.words());
    }

    /** Until this holds the primary serves, and its clients are not held. */
    public boolean allowsStop() {
        return primary().allowsStop();
    }

    private PrimaryLease primary() {
        return new PrimaryLease(context, change.from());
    }

    /** Why the switchover is aborted when the leader key is gone, and the primary has not stopped. */
    public Optional<String> expiry() {
        if (!(context.observed().key() instanceof LeaderKey.Absent)) {
            return Optional.empty();
        }
        var primary = context.observed().node(change.from());
        if (!primary.isAttached()) {
            return Optional.of("the primary became unreachable before its demotion completed");
        }
        var now = context.now();
        var silence = context.timings().silence();
        // A stopped primary reports that as soon as it releases the leader key, unless its agent is still reading the
        // WAL.
        var readsWal = primary.currentReport()
                .filter(_ -> primary.reportedAfter(now.minus(silence)))
                .flatMap(AgentReport::activity)
                .filter(activity -> activity.what().equals(AgentReport.Activity.FINDING_END_OF_WAL))
                .isPresent();
        return readsWal || now.isBefore(context.observed().keySince().plus(silence.multipliedBy(2)))
                ? Optional.empty()
                : Optional.of("the primary's lease has expired and its PostgreSQL has not exited");
    }
}
