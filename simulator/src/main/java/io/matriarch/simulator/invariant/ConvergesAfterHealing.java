package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.WriteAcknowledged;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * At the end of a trial exactly one server is writable. It holds the leader key, is the primary in the journal and
 * acknowledges writes, and all others stream from it on its timeline. This is checked only if {@link #PATIENCE} has
 * passed since the faults ended.
 *
 * <p>In a standby cluster no server is writable, and the holder of the leader key streams from the upstream.
 */
final class ConvergesAfterHealing implements Checker {

    static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final long WRITTEN_WITHIN_NANOS = Duration.ofSeconds(2).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private @Nullable InstanceId lastBy;
    private long lastNanos;

    ConvergesAfterHealing(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public boolean hearsWrites() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof WriteAcknowledged write) {
            lastBy = write.by();
            lastNanos = atNanos;
        }
    }

    @Override
    public void end(long atNanos, Truth truth) {
        if (scene.isRemoved()
                || scene.healedNanos() == Scene.NEVER
                || atNanos - scene.healedNanos() < PATIENCE.toNanos()) {
            return;
        }
        var writable = truth.instances().stream().filter(truth::isWritable).toList();
        if (scene.outside().isPresent()) {
            complaintsOfAStandby(writable, truth).forEach(what -> violated(atNanos, what));
        } else if (writable.size() != 1) {
            violated(atNanos, "expected exactly one writable instance, found %s".formatted(writable));
        } else {
            complaints(atNanos, writable.getFirst(), truth).forEach(what -> violated(atNanos, what));
        }
    }

    private static List<String> complaintsOfAStandby(List<InstanceId> writable, Truth truth) {
        var leader = truth.instances().stream()
                .filter(id -> truth.holder().filter(id.value()::equals).isPresent())
                .findFirst();
        if (!writable.isEmpty() || leader.isEmpty()) {
            return List.of("in a standby cluster the writable instances are %s, and the leader key is held by %s"
                    .formatted(writable, truth.holder().orElse("no instance")));
        }
        var complaints = ofFollowers(leader.get(), truth);
        var upstream = truth.upstream(leader.get());
        if (upstream.filter(server -> !truth.instances().contains(server)).isEmpty()) {
            complaints.add("standby leader %s streams from %s instead of the upstream"
                    .formatted(leader.get(), upstream.map(InstanceId::value).orElse("no instance")));
        }
        return complaints;
    }

    private List<String> complaints(long atNanos, InstanceId primary, Truth truth) {
        var complaints = ofFollowers(primary, truth);
        if (truth.holder().filter(primary.value()::equals).isEmpty()) {
            complaints.add("%s is writable, but the leader key is held by %s"
                    .formatted(primary, truth.holder().orElse("no instance")));
        }
        if (atNanos - lastNanos > WRITTEN_WITHIN_NANOS || !primary.equals(lastBy)) {
            complaints.add("%s is writable, but the last write was acknowledged by %s %d ms ago"
                    .formatted(primary, lastBy, (atNanos - lastNanos) / 1_000_000));
        }
        return complaints;
    }

    /** What keeps the journal or any instance from following {@code leader}. */
    private static List<String> ofFollowers(InstanceId leader, Truth truth) {
        var complaints = new ArrayList<String>();
        var view = truth.view();
        if (view.isEmpty()) {
            complaints.add("no orchestrator is reachable");
        } else if (!view.get().state().isLedBy(leader)) {
            complaints.add("%s is the leader, but the journal records %s"
                    .formatted(leader, view.get().state().leader()));
        }
        for (var instance : truth.instances()) {
            if (!instance.equals(leader)) {
                detachment(instance, leader, truth).ifPresent(complaints::add);
            }
        }
        return complaints;
    }

    private static Optional<String> detachment(InstanceId instance, InstanceId primary, Truth truth) {
        var upstream = truth.upstream(instance);
        if (!truth.isRunning(instance)) {
            return Optional.of("%s is not running".formatted(instance));
        }
        var wanted = relay(instance, truth).filter(truth::isRunning).orElse(primary);
        if (upstream.filter(wanted::equals).isEmpty()) {
            return Optional.of("%s streams from %s instead of %s"
                    .formatted(instance, upstream.map(InstanceId::value).orElse("no instance"), wanted));
        }
        return truth.timeline(instance).equals(truth.timeline(primary))
                ? Optional.empty()
                : Optional.of("%s is on timeline %s, but %s is on timeline %s"
                        .formatted(instance, truth.timeline(instance), primary, truth.timeline(primary)));
    }

    /** The instance's declared {@code replicatefrom}. */
    private static Optional<InstanceId> relay(InstanceId instance, Truth truth) {
        return truth.view()
                .flatMap(view -> view.state().instance(instance))
                .flatMap(declared -> declared.spec().patroni().replicatefrom());
    }

    private void violated(long atNanos, String what) {
        verdicts.violated(Invariant.CONVERGES_AFTER_HEALING, atNanos, what);
    }
}
