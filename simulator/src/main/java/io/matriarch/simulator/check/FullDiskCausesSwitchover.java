package io.matriarch.simulator.check;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.FailoverCompleted;
import io.matriarch.protocol.event.FailoverEvents.LeaderPromoted;
import io.matriarch.protocol.event.LifecycleEvents.BootstrapCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverEvents.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.InjectedFault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.FaultEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;

/**
 * A primary whose disk is almost full switches over automatically to a standby with free space. It does so only after
 * five minutes as primary, so that disks that fill one after another cause no loop.
 */
final class FullDiskCausesSwitchover implements Checker {

    private static final long COOLDOWN_NANOS = Duration.ofMinutes(5).toNanos();

    /** The delay between the time in an event and its write to the journal. */
    private static final long WRITTEN_NANOS = Duration.ofSeconds(5).toNanos();

    /** A switchover starts with a checkpoint. */
    private static final long SOON_NANOS = Duration.ofSeconds(15).toNanos();

    /** Until the orchestrator knows a standby's free disk space. */
    private static final long KNOWN_NANOS = Duration.ofSeconds(10).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private long leadsSinceNanos;

    FullDiskCausesSwitchover(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof EventPersisted persisted) {
            if (persisted.event() instanceof SwitchoverStarted started) {
                onHandover(atNanos, started);
            } else if (persisted.event() instanceof BootstrapCompleted
                    || persisted.event() instanceof LeaderPromoted
                    || persisted.event() instanceof FailoverCompleted
                    || persisted.event() instanceof SwitchoverCompleted) {
                leadsSinceNanos = atNanos;
            }
        } else if (traceEvent instanceof FaultEnded(var planned, var _)
                && planned.fault() instanceof Fault.DiskRunsFull) {
            observed.holder().ifPresent(leader -> onSpaceFreed(atNanos, leader));
        }
    }

    private void onHandover(long atNanos, SwitchoverStarted started) {
        var asked = observed.faults().commands().stream()
                .anyMatch(order -> order.command() instanceof ClusterCommand.Switchover);
        var forParameters =
                observed.journal().filter(state -> state.rollout().isPresent()).isPresent();
        if (asked || forParameters || !lacksSpace(started.from(), atNanos, 0)) {
            return;
        }
        if (atNanos - leadsSinceNanos < COOLDOWN_NANOS - WRITTEN_NANOS) {
            findings.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "%s is switched over for low disk space after only %d s as primary"
                            .formatted(started.from(), (atNanos - leadsSinceNanos) / 1_000_000_000));
        }
        if (lacksSpace(started.to(), atNanos, KNOWN_NANOS)) {
            findings.violated(
                    Invariant.THE_BEST_IS_PROMOTED,
                    atNanos,
                    "%s is switched over for low disk space to %s, which is also low on disk space"
                            .formatted(started.from(), started.to()));
        }
    }

    /** Called when a disk has space again; checks that {@code leader} did not miss a switchover until then. */
    private void onSpaceFreed(long atNanos, InstanceId leader) {
        var lacking = observed.faults().all().stream()
                .filter(injected -> fillsDisk(injected) && injected.hits(leader) && injected.wasActive(atNanos, 0))
                .mapToLong(InjectedFault::beganNanos)
                .min();
        if (lacking.isPresent()
                && atNanos - Math.max(lacking.getAsLong(), leadsSinceNanos + COOLDOWN_NANOS) > SOON_NANOS
                && observed.faults().active(atNanos, SOON_NANOS).stream().allMatch(FullDiskCausesSwitchover::fillsDisk)
                && isSpaceElsewhere(atNanos)) {
            findings.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s remains primary although its disk is almost full and standbys have enough free space"
                            .formatted(leader));
        }
    }

    private boolean isSpaceElsewhere(long atNanos) {
        return observed.journal().stream()
                .flatMap(state -> state.instances().values().stream())
                .filter(instance -> Declared.mayBePromoted(instance.spec()))
                .anyMatch(instance -> observed.faults().active(atNanos, SOON_NANOS).stream()
                        .noneMatch(injected -> injected.hits(instance.id())));
    }

    /** Whether its disk has been full or almost full for that long. */
    private boolean lacksSpace(InstanceId instance, long atNanos, long forNanos) {
        return observed.faults().all().stream()
                .anyMatch(injected -> fillsDisk(injected)
                        && injected.hits(instance)
                        && injected.wasActive(atNanos, 0)
                        && atNanos - injected.beganNanos() >= forNanos);
    }

    private static boolean fillsDisk(InjectedFault injected) {
        return injected.fault() instanceof Fault.DiskRunsFull
                || injected.fault() instanceof Fault.DiskFull
                || injected.fault() instanceof Fault.InodesRunOut;
    }
}
