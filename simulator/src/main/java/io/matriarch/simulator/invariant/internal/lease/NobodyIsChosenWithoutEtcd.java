package io.matriarch.simulator.invariant.internal.lease;

import io.matriarch.protocol.agent.Appeal;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.event.FailoverStarted;
import io.matriarch.protocol.evidence.Evidence;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.AppealTold;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
import java.time.Duration;
import java.util.Optional;

/**
 * While etcd answers neither the orchestrator nor the leader, who asks all others to let it go on, no other is chosen: the failover would be
 * stuck for want of the leader key, and the leader stopped for nothing (docs/etcd.md). An operator may want it all the same, and quorum
 * mode needs no promises.
 */
public final class NobodyIsChosenWithoutEtcd implements Checker {

    /** A leader in need asks each second. */
    private static final long ASKED_NANOS = Duration.ofMillis(1_500).toNanos();

    /** So long it may take until an orchestrator has heard of it. */
    private static final long HEARD_NANOS = Duration.ofMillis(500).toNanos();

    private record Asked(Appeal appeal, long sinceNanos, long lastNanos) {}

    private final Scene scene;
    private final Verdicts verdicts;
    private Optional<Asked> asked = Optional.empty();

    public NobodyIsChosenWithoutEtcd(Scene scene, Verdicts verdicts) {
        this.scene = scene;
        this.verdicts = verdicts;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof AppealTold(var by, var appeal) && by.equals(appeal.leader())) {
            var since = asked.filter(last -> last.appeal().isOfRow(appeal)).map(Asked::sinceNanos);
            asked = appeal.withdrawn()
                    ? Optional.empty()
                    : Optional.of(new Asked(appeal, since.orElse(atNanos), atNanos));
        } else if (happening instanceof EventPersisted persisted
                && persisted.event() instanceof FailoverStarted started
                && started.from().filter(old -> isInNeed(atNanos, old)).isPresent()
                && !started.from().equals(Optional.of(started.to()))
                && started.evidence().stream().anyMatch(Evidence.LeaderKeyUnknown.class::isInstance)
                && started.evidence().stream().noneMatch(Evidence.OrderedByOperator.class::isInstance)
                && scene.journal().filter(ClusterState::isQuorum).isEmpty()) {
            verdicts.violated(
                    Invariant.NO_OPERATION_STUCK,
                    atNanos,
                    "%s is chosen to replace %s although no instance can reach etcd: %s"
                            .formatted(started.to(), started.from().get(), started.reason()));
        }
    }

    private boolean isInNeed(long atNanos, InstanceId leader) {
        return asked.filter(last -> last.appeal().leader().equals(leader)
                        && atNanos - last.lastNanos() <= ASKED_NANOS
                        && atNanos - last.sinceNanos() >= HEARD_NANOS)
                .isPresent();
    }
}
