package io.matriarch.simulator.invariant;

import io.matriarch.protocol.agent.AgentReport.Ailment;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.FaultEnded;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Terms;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Optional;

/**
 * After a single fault has lasted for a while, the journal records a running instance's health condition, and that a
 * standby whose host is down is unavailable.
 */
final class SufferingIsTold implements Checker {

    private static final long SEEN_NANOS = Duration.ofSeconds(4).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;

    /** The loss of etcd is reported only after a lease would have expired. */
    private final long missedNanos;

    SufferingIsTold(Scene scene, Verdicts verdicts, Duration rto) {
        this.missedNanos = Terms.leaseLongOverNanos(rto);
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof FaultEnded && scene.troubles().all().size() == 1) {
            var trouble = scene.troubles().all().getFirst();
            scene.journal()
                    .ifPresent(state -> state.instances().values().stream()
                            .filter(instance -> trouble.hits(instance.id()))
                            .forEach(instance -> judge(atNanos, trouble, instance, state.isLedBy(instance.id()))));
        }
    }

    private void judge(long atNanos, Trouble trouble, InstanceState instance, boolean leads) {
        if (trouble.fault() instanceof Fault.HostCrashed
                && !leads
                && scene.keyChangedNanos() < trouble.beganNanos()
                && atNanos - trouble.beganNanos() > missedNanos
                && instance.membership() == Membership.JOINED) {
            violated(
                    atNanos,
                    "the host of %s is down, but the instance is not recorded as unavailable".formatted(instance.id()));
        }
        expected(trouble, atNanos - trouble.beganNanos(), leads)
                .filter(ailment -> !isSaidOf(instance, ailment))
                .ifPresent(ailment -> violated(
                        atNanos,
                        "%s is not recorded as unhealthy, although its agent reports: %s"
                                .formatted(instance.id(), ailment.words())));
    }

    private void violated(long atNanos, String what) {
        verdicts.violated(Invariant.CONVERGES_AFTER_HEALING, atNanos, what);
    }

    private static boolean isSaidOf(InstanceState instance, Ailment ailment) {
        return instance.ailment().filter(ailment.words()::equals).isPresent();
    }

    /** A primary without free connections is replaced and restarted, possibly at this moment. */
    private Optional<Ailment> expected(Trouble trouble, long lastedNanos, boolean leads) {
        var fault = trouble.fault();
        if (fault instanceof Fault.ConnectionsExhausted
                && !leads
                && scene.keyChangedNanos() < trouble.beganNanos()
                && lastedNanos > SEEN_NANOS) {
            return Optional.of(Ailment.CONNECTIONS_EXHAUSTED);
        }
        if (fault instanceof Fault.CutFromEtcd && lastedNanos > missedNanos) {
            return Optional.of(
                    leads && scene.outside().isEmpty() ? Ailment.WITHOUT_ETCD : Ailment.OUT_OF_REACH_OF_ETCD);
        }
        return Optional.empty();
    }
}
