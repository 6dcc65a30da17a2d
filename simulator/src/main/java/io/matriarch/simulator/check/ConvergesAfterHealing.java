package io.matriarch.simulator.check;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.WriteAcknowledged;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.FinalState;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * At the end of a trial exactly one server is writable. It holds the leader key, is the primary in the journal and
 * acknowledges writes, and all others stream from it on its timeline. This is checked only if {@link #TIMEOUT} has
 * passed since the faults ended.
 *
 * <p>In a standby cluster no server is writable, and the holder of the leader key streams from the upstream.
 */
final class ConvergesAfterHealing implements Checker {

    static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final long WRITTEN_WITHIN_NANOS = Duration.ofSeconds(2).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private @Nullable InstanceId lastBy;
    private long lastNanos;

    ConvergesAfterHealing(ObservedState observed, Findings findings) {
        this.observed = observed;
        this.findings = findings;
    }

    @Override
    public boolean needsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof WriteAcknowledged write) {
            lastBy = write.by();
            lastNanos = atNanos;
        }
    }

    @Override
    public void end(long atNanos, FinalState finalState) {
        if (observed.isRemoved()
                || observed.healedNanos() == ObservedState.NEVER
                || atNanos - observed.healedNanos() < TIMEOUT.toNanos()) {
            return;
        }
        var writable =
                finalState.instances().stream().filter(finalState::isWritable).toList();
        if (observed.externalUpstream().isPresent()) {
            complaintsOfAStandby(writable, finalState).forEach(what -> violated(atNanos, what));
        } else if (writable.size() != 1) {
            violated(atNanos, "expected exactly one writable instance, found %s".formatted(writable));
        } else {
            complaints(atNanos, writable.getFirst(), finalState).forEach(what -> violated(atNanos, what));
        }
    }

    private static List<String> complaintsOfAStandby(List<InstanceId> writable, FinalState finalState) {
        var leader = finalState.instances().stream()
                .filter(id -> finalState.holder().filter(id.value()::equals).isPresent())
                .findFirst();
        if (!writable.isEmpty() || leader.isEmpty()) {
            return List.of("in a standby cluster the writable instances are %s, and the leader key is held by %s"
                    .formatted(writable, finalState.holder().orElse("no instance")));
        }
        var complaints = ofFollowers(leader.get(), finalState);
        var upstream = finalState.upstream(leader.get());
        if (upstream.filter(server -> !finalState.instances().contains(server)).isEmpty()) {
            complaints.add("standby leader %s streams from %s instead of the upstream"
                    .formatted(leader.get(), upstream.map(InstanceId::value).orElse("no instance")));
        }
        return complaints;
    }

    private List<String> complaints(long atNanos, InstanceId primary, FinalState finalState) {
        var complaints = ofFollowers(primary, finalState);
        if (finalState.holder().filter(primary.value()::equals).isEmpty()) {
            complaints.add("%s is writable, but the leader key is held by %s"
                    .formatted(primary, finalState.holder().orElse("no instance")));
        }
        if (atNanos - lastNanos > WRITTEN_WITHIN_NANOS || !primary.equals(lastBy)) {
            complaints.add("%s is writable, but the last write was acknowledged by %s %d ms ago"
                    .formatted(primary, lastBy, (atNanos - lastNanos) / 1_000_000));
        }
        return complaints;
    }

    /** What keeps the journal or any instance from following {@code leader}. */
    private static List<String> ofFollowers(InstanceId leader, FinalState finalState) {
        var complaints = new ArrayList<String>();
        var view = finalState.view();
        if (view.isEmpty()) {
            complaints.add("no orchestrator is reachable");
        } else if (!view.get().state().isLedBy(leader)) {
            complaints.add("%s is the leader, but the journal records %s"
                    .formatted(leader, view.get().state().leader()));
        }
        for (var instance : finalState.instances()) {
            if (!instance.equals(leader)) {
                detachment(instance, leader, finalState).ifPresent(complaints::add);
            }
        }
        return complaints;
    }

    private static Optional<String> detachment(InstanceId instance, InstanceId primary, FinalState finalState) {
        var upstream = finalState.upstream(instance);
        if (!finalState.isRunning(instance)) {
            return Optional.of("%s is not running".formatted(instance));
        }
        var wanted = relay(instance, finalState).filter(finalState::isRunning).orElse(primary);
        if (upstream.filter(wanted::equals).isEmpty()) {
            return Optional.of("%s streams from %s instead of %s"
                    .formatted(instance, upstream.map(InstanceId::value).orElse("no instance"), wanted));
        }
        return finalState.timeline(instance).equals(finalState.timeline(primary))
                ? Optional.empty()
                : Optional.of("%s is on timeline %s, but %s is on timeline %s"
                        .formatted(instance, finalState.timeline(instance), primary, finalState.timeline(primary)));
    }

    /** The instance's declared {@code replicatefrom}. */
    private static Optional<InstanceId> relay(InstanceId instance, FinalState finalState) {
        return finalState
                .view()
                .flatMap(view -> view.state().instance(instance))
                .flatMap(declared -> declared.spec().patroni().replicatefrom());
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.CONVERGES_AFTER_HEALING, atNanos, what);
    }
}
