package io.matriarch.core.leadership;

import io.matriarch.core.decision.DecisionContext;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.report.AgentReport;
import java.time.Duration;

/**
 * Whether the lease of a primary allows a switchover. Heartbeat writes and failsafe acknowledgements extend its write
 * deadline only while it is assigned to be primary. Once it is told to stop, the watchdog kills it at the end of its
 * lease, whether or not its last WAL is shipped.
 */
public record PrimaryLease(DecisionContext context, InstanceId primary) {

    /** Whether etcd shows its leader key, and half of its lease was left at its last report. */
    public boolean isRenewed() {
        return lasts(Duration.ZERO);
    }

    /** Whether half of its lease is left now, even if etcd has not answered since that report. */
    public boolean allowsStop() {
        return context.observed()
                .node(primary)
                .reportedAt()
                .filter(at -> lasts(Duration.between(at, context.now())))
                .isPresent();
    }

    private boolean lasts(Duration sinceReport) {
        var lease = context.timings().lease();
        var needed = lease.ttl().minus(lease.margin()).dividedBy(2).plus(sinceReport);
        return context.observed().isHeldBy(primary)
                && !needsFailsafeMode()
                && context.observed()
                        .node(primary)
                        .currentReport()
                        .filter(report -> report.ailment().orElse(null) != AgentReport.HealthCondition.WITHOUT_ETCD)
                        .filter(report -> report.authority().compareTo(needed) >= 0)
                        .isPresent();
    }

    /** Whether it asks for failsafe acknowledgements, which are not forwarded during a change of primary. */
    public boolean needsFailsafeMode() {
        return context.observed()
                .node(primary)
                .currentReport()
                .flatMap(AgentReport::appeal)
                .filter(appeal -> appeal.leader().equals(primary) && !appeal.withdrawn())
                .isPresent();
    }
}
