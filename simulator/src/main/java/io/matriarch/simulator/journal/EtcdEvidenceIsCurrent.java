package io.matriarch.simulator.journal;

import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.fault.FaultArea;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.DecisionTiming;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;

/**
 * A decision's evidence does not cite an outdated answer of etcd while etcd is unavailable, and does not call etcd
 * unavailable while it answers.
 */
public final class EtcdEvidenceIsCurrent implements Checker {

    /** By then every orchestrator has noticed that etcd does not answer. */
    private static final long NOTICED_NANOS = Duration.ofSeconds(8).toNanos();

    /** By then every orchestrator has had an answer again. */
    private static final long ANSWERED_NANOS = Duration.ofSeconds(20).toNanos();

    private final ObservedState observed;
    private final Findings findings;

    public EtcdEvidenceIsCurrent(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted(var _, var _, var _, var event)) {
            var evidence = DecisionTiming.evidence(event);
            if (evidence.stream().anyMatch(EtcdEvidenceIsCurrent::isAnAnswer) && isSilent(atNanos)) {
                findings.violated(
                        Invariant.NO_FAILOVER_WITHOUT_A_FAULT,
                        atNanos,
                        "etcd has not answered for %d s, but the evidence cites it: %s"
                                .formatted(NOTICED_NANOS / 1_000_000_000, event));
            }
            if (evidence.stream().anyMatch(Evidence.LeaderKeyUnknown.class::isInstance) && isAnswering(atNanos)) {
                findings.violated(
                        Invariant.PEOPLE_ARE_TOLD_WHAT_IS_SO,
                        atNanos,
                        "etcd is reachable, but the evidence says otherwise: " + event);
            }
        }
    }

    private static boolean isAnAnswer(Evidence evidence) {
        return evidence instanceof Evidence.LeaderKeyHeld || evidence instanceof Evidence.LeaderKeyAbsent;
    }

    /** What was decided earlier may come into the journal late. */
    private boolean isSilent(long atNanos) {
        var felt = observed.faults().active(atNanos, NOTICED_NANOS);
        return felt.stream().anyMatch(injected -> silences(injected) && injected.wasActive(atNanos - NOTICED_NANOS, 0))
                && felt.stream().noneMatch(injected -> injected.fault().kind().area() == FaultArea.ORCHESTRATOR);
    }

    private static boolean silences(InjectedFault injected) {
        return injected.endedNanos() == Long.MAX_VALUE
                && (injected.fault() instanceof Fault.EtcdFrozen || injected.fault() instanceof Fault.EtcdQuorumLost);
    }

    /** Whether no recent fault can have kept etcd's answers from an orchestrator. */
    private boolean isAnswering(long atNanos) {
        return observed.isBuilt()
                && observed.faults().active(atNanos, ANSWERED_NANOS).stream()
                        .noneMatch(EtcdEvidenceIsCurrent::mayKeepAnswers);
    }

    private static boolean mayKeepAnswers(InjectedFault injected) {
        return switch (injected.fault().kind().area()) {
            case ETCD, ORCHESTRATOR -> true;
            case NETWORK -> !(injected.fault() instanceof Fault.OnNodes);
            case POSTGRES, NODE, OPERATOR, UPSTREAM -> false;
        };
    }
}
