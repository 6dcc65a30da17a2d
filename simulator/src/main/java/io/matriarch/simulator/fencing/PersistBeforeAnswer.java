package io.matriarch.simulator.fencing;

import io.matriarch.protocol.id.Epoch;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.report.AgentReport;
import io.matriarch.protocol.report.FailsafeRequest;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.AppealTold;
import io.matriarch.simulator.history.TraceEvent.Heard;
import io.matriarch.simulator.history.TraceEvent.KeyTaken;
import io.matriarch.simulator.history.TraceEvent.PledgeSaved;
import io.matriarch.simulator.history.TraceEvent.WorkBegun;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A2: an agent fsyncs an epoch before it reports it, acquires the leader key for it or starts work in it. It also
 * persists a task's completion and a failsafe acknowledgement before reporting them; otherwise a restarted agent would
 * repeat the task or break the acknowledgement.
 */
public final class PersistBeforeAnswer implements Checker {

    private final ObservedState observed;
    private final Findings findings;
    private final Set<OperationId> writtenDown = new HashSet<>();
    /** For each agent, the persisted time for which it will not acquire the leader key. */
    private final Map<InstanceId, Duration> abstains = new HashMap<>();

    public PersistBeforeAnswer(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof Heard(var _, var report)) {
            judge(atNanos, report.instance(), report.accepted(), "reports that it accepted");
            report.pledged().ifPresent(told -> judge(atNanos, report.instance(), told, "reports that it detached for"));
            report.heldEpoch()
                    .ifPresent(
                            held -> judge(atNanos, report.instance(), held, "reports that it holds the leader key of"));
            report.outcomes().forEach(outcome -> judge(atNanos, report.instance(), outcome));
        } else if (traceEvent instanceof PledgeSaved(var instance, var persisted)) {
            persisted.outcomes().forEach(outcome -> writtenDown.add(outcome.operation()));
            abstains.put(instance, persisted.abstains().orElse(Duration.ZERO));
        } else if (traceEvent instanceof AppealTold(var by, var request)) {
            judge(atNanos, by, request);
        } else if (traceEvent instanceof KeyTaken(var holder, var epoch, var _)
                && observed.isUnderAgent(InstanceId.parse(holder))) {
            // A takeover promotes nothing, and stores the epoch together with its lease.
            judge(atNanos, InstanceId.parse(holder), epoch, "acquires the leader key for");
        } else if (traceEvent instanceof WorkBegun(var instance, var work, var accepted)) {
            judge(atNanos, instance, accepted, "starts " + work.getClass().getSimpleName() + " in");
        }
    }

    /** A failure may be reported at once, since the disk may be its cause. */
    private void judge(long atNanos, InstanceId instance, AgentReport.Outcome outcome) {
        if (outcome.failure().isEmpty() && !writtenDown.contains(outcome.operation())) {
            findings.violated(
                    Invariant.PLEDGE_BEFORE_ANSWER,
                    atNanos,
                    "%s reports %s as finished before persisting the outcome".formatted(instance, outcome.operation()));
        }
    }

    private void judge(long atNanos, InstanceId by, FailsafeRequest request) {
        var promises = !by.equals(request.leader());
        if (promises && abstains.getOrDefault(by, Duration.ZERO).compareTo(request.binds()) < 0) {
            findings.violated(
                    Invariant.PLEDGE_BEFORE_ANSWER,
                    atNanos,
                    "%s acknowledges the failsafe request of %s before persisting the acknowledgement"
                            .formatted(by, request.leader()));
        }
    }

    private void judge(long atNanos, InstanceId instance, Epoch epoch, String what) {
        var pledged = observed.persistedEpoch(instance);
        if (pledged.isBefore(epoch)) {
            findings.violated(
                    Invariant.PLEDGE_BEFORE_ANSWER,
                    atNanos,
                    "%s %s epoch %s, but has persisted epoch %s".formatted(instance, what, epoch, pledged));
        }
    }
}
