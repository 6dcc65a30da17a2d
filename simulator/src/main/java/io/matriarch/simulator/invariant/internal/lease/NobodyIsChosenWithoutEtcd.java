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
 * No candidate is chosen while neither the orchestrator nor the primary reaches etcd and the primary sends failsafe
 * requests. The failover could not acquire the leader key, and would stop the primary for nothing (docs/etcd.md).
 * Quorum mode and an operator's failover are exceptions.
 */
public final class NobodyIsChosenWithoutEtcd implements Checker {

    /** Failsafe requests are sent every second. */
    private static final long ASKED_NANOS = Duration.ofMillis(1_500).toNanos();

    /** The longest time until an orchestrator has received the request. */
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
