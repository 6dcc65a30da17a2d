package io.matriarch.simulator.check;

import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.report.AgentReport.HealthCondition;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.FaultEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.ExpectedTimings;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Optional;

/**
 * After a single fault has lasted for a while, the journal records a running instance's health condition, and that a
 * standby whose host is down is unavailable.
 */
final class HealthIsRecorded implements Checker {

    private static final long SEEN_NANOS = Duration.ofSeconds(4).toNanos();

    private final ObservedState observed;
    private final Findings findings;

    /** The loss of etcd is reported only after a lease would have expired. */
    private final long missedNanos;

    HealthIsRecorded(ObservedState observed, Findings findings, Duration rto) {
        this.missedNanos = ExpectedTimings.leaseLongOverNanos(rto);
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof FaultEnded && observed.faults().all().size() == 1) {
            var injected = observed.faults().all().getFirst();
            observed.journal()
                    .ifPresent(state -> state.instances().values().stream()
                            .filter(instance -> injected.hits(instance.id()))
                            .forEach(instance -> judge(atNanos, injected, instance, state.isLedBy(instance.id()))));
        }
    }

    private void judge(long atNanos, InjectedFault injected, InstanceState instance, boolean leads) {
        if (injected.fault() instanceof Fault.HostCrashed
                && !leads
                && observed.keyChangedNanos() < injected.beganNanos()
                && atNanos - injected.beganNanos() > missedNanos
                && instance.membership() == Membership.JOINED) {
            violated(
                    atNanos,
                    "the host of %s is down, but the instance is not recorded as unavailable".formatted(instance.id()));
        }
        expected(injected, atNanos - injected.beganNanos(), leads)
                .filter(ailment -> !isSaidOf(instance, ailment))
                .ifPresent(ailment -> violated(
                        atNanos,
                        "%s is not recorded as unhealthy, although its agent reports: %s"
                                .formatted(instance.id(), ailment.words())));
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.CONVERGES_AFTER_HEALING, atNanos, what);
    }

    private static boolean isSaidOf(InstanceState instance, HealthCondition ailment) {
        return instance.ailment().filter(ailment.words()::equals).isPresent();
    }

    /** A primary without free connections is replaced and restarted, possibly at this moment. */
    private Optional<HealthCondition> expected(InjectedFault injected, long lastedNanos, boolean leads) {
        var fault = injected.fault();
        if (fault instanceof Fault.ConnectionsExhausted
                && !leads
                && observed.keyChangedNanos() < injected.beganNanos()
                && lastedNanos > SEEN_NANOS) {
            return Optional.of(HealthCondition.CONNECTIONS_EXHAUSTED);
        }
        if (fault instanceof Fault.CutFromEtcd && lastedNanos > missedNanos) {
            return Optional.of(
                    leads && observed.externalUpstream().isEmpty()
                            ? HealthCondition.WITHOUT_ETCD
                            : HealthCondition.OUT_OF_REACH_OF_ETCD);
        }
        return Optional.empty();
    }
}
