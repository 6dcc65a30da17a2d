package io.matriarch.simulator.invariant;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.BootstrapCompleted;
import io.matriarch.protocol.event.FailoverCompleted;
import io.matriarch.protocol.event.LeaderPromoted;
import io.matriarch.protocol.event.SwitchoverCompleted;
import io.matriarch.protocol.event.SwitchoverStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.FaultEnded;
import io.matriarch.simulator.history.Trouble;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Declared;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;

/**
 * A primary whose disk is almost full switches over automatically to a standby with free space. It does so only after
 * five minutes as primary, so that disks that fill one after another cause no loop.
 */
final class RoomIsSought implements Checker {

    private static final long COOLDOWN_NANOS = Duration.ofMinutes(5).toNanos();

    /** The delay between the time in an event and its write to the journal. */
    private static final long WRITTEN_NANOS = Duration.ofSeconds(5).toNanos();

    /** A switchover starts with a checkpoint. */
    private static final long SOON_NANOS = Duration.ofSeconds(15).toNanos();

    /** Until the orchestrator knows a standby's free disk space. */
    private static final long KNOWN_NANOS = Duration.ofSeconds(10).toNanos();

    private final Scene scene;
    private final Verdicts verdicts;
    private long leadsSinceNanos;

    RoomIsSought(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof EventPersisted persisted) {
            if (persisted.event() instanceof SwitchoverStarted started) {
                onHandover(atNanos, started);
            } else if (persisted.event() instanceof BootstrapCompleted
                    || persisted.event() instanceof LeaderPromoted
                    || persisted.event() instanceof FailoverCompleted
                    || persisted.event() instanceof SwitchoverCompleted) {
                leadsSinceNanos = atNanos;
            }
        } else if (happening instanceof FaultEnded(var planned, var _)
                && planned.fault() instanceof Fault.DiskRunsFull) {
            scene.holder().ifPresent(leader -> onRoom(atNanos, leader));
        }
    }

    private void onHandover(long atNanos, SwitchoverStarted started) {
        var asked = scene.troubles().orders().stream()
                .anyMatch(order -> order.command() instanceof ClusterCommand.Switchover);
        var forParameters =
                scene.journal().filter(state -> state.rollout().isPresent()).isPresent();
        if (asked || forParameters || !lacksRoom(started.from(), atNanos, 0)) {
            return;
        }
        if (atNanos - leadsSinceNanos < COOLDOWN_NANOS - WRITTEN_NANOS) {
            verdicts.violated(
                    Invariant.NO_FLAPPING,
                    atNanos,
                    "%s is switched over for low disk space after only %d s as primary"
                            .formatted(started.from(), (atNanos - leadsSinceNanos) / 1_000_000_000));
        }
        if (lacksRoom(started.to(), atNanos, KNOWN_NANOS)) {
            verdicts.violated(
                    Invariant.THE_BEST_IS_PROMOTED,
                    atNanos,
                    "%s is switched over for low disk space to %s, which is also low on disk space"
                            .formatted(started.from(), started.to()));
        }
    }

    /** Called when a disk has space again; checks that {@code leader} did not miss a switchover until then. */
    private void onRoom(long atNanos, InstanceId leader) {
        var lacking = scene.troubles().all().stream()
                .filter(trouble -> isLackOfRoom(trouble) && trouble.hits(leader) && trouble.isFelt(atNanos, 0))
                .mapToLong(Trouble::beganNanos)
                .min();
        if (lacking.isPresent()
                && atNanos - Math.max(lacking.getAsLong(), leadsSinceNanos + COOLDOWN_NANOS) > SOON_NANOS
                && scene.troubles().felt(atNanos, SOON_NANOS).stream().allMatch(RoomIsSought::isLackOfRoom)
                && isRoomElsewhere(atNanos)) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s remains primary although its disk is almost full and standbys have enough free space"
                            .formatted(leader));
        }
    }

    private boolean isRoomElsewhere(long atNanos) {
        return scene.journal().stream()
                .flatMap(state -> state.instances().values().stream())
                .filter(instance -> Declared.toLead(instance.spec()))
                .anyMatch(instance -> scene.troubles().felt(atNanos, SOON_NANOS).stream()
                        .noneMatch(trouble -> trouble.hits(instance.id())));
    }

    /** Whether its disk has been full or almost full for that long. */
    private boolean lacksRoom(InstanceId instance, long atNanos, long forNanos) {
        return scene.troubles().all().stream()
                .anyMatch(trouble -> isLackOfRoom(trouble)
                        && trouble.hits(instance)
                        && trouble.isFelt(atNanos, 0)
                        && atNanos - trouble.beganNanos() >= forNanos);
    }

    private static boolean isLackOfRoom(Trouble trouble) {
        return trouble.fault() instanceof Fault.DiskRunsFull
                || trouble.fault() instanceof Fault.DiskFull
                || trouble.fault() instanceof Fault.InodesRunOut;
    }
}
