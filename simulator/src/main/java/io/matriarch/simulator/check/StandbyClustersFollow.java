package io.matriarch.simulator.check;

import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.FailoverEvents.PromotionStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.member.InstanceState;
import io.matriarch.protocol.member.Membership;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.simulator.failover.EligibleStandbyIsPromoted;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.TraceEvent;
import io.matriarch.simulator.history.TraceEvent.BecameWritable;
import io.matriarch.simulator.history.TraceEvent.CommandGiven;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.history.TraceEvent.StreamingBegan;
import io.matriarch.simulator.history.TraceEvent.StreamingEnded;
import io.matriarch.simulator.invariant.Checker;
import io.matriarch.simulator.invariant.Declared;
import io.matriarch.simulator.invariant.Findings;
import io.matriarch.simulator.invariant.Invariant;
import io.matriarch.simulator.invariant.ObservedState;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A standby cluster follows its upstream: <ul>
 * <li>no server accepts writes before the journal records the promotion, which needs a declaration without an upstream;
 * <li>after {@code pg_rto} without a new fault, the holder of the leader key streams from the upstream, if an unaffected
 *     member is eligible. Not checked during faults of the upstream, etcd, orchestrators, journal or whole network.
 * </ul>
 */
final class StandbyClustersFollow implements Checker {

    /** The time that a standby needs to stream again after a fault, including a clone. */
    private static final long RECOVERY_NANOS = Duration.ofSeconds(20).toNanos();

    private final ObservedState observed;
    private final Findings findings;
    private final long rtoNanos;
    private final Map<InstanceId, InstanceId> streams = new TreeMap<>();
    private boolean declared;
    private long followedNanos;

    StandbyClustersFollow(ObservedState observed, Findings findings, Duration rto) {
        this.observed = observed;
        this.findings = findings;
        this.rtoNanos = rto.toNanos();
    }

    @Override
    public boolean needsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, TraceEvent traceEvent) {
        if (traceEvent instanceof CommandGiven(ClusterCommand.Apply(var spec))) {
            declared = spec.settings().databaseSettings().upstream().isPresent();
        }
        if (observed.externalUpstream().isEmpty()) {
            return;
        }
        if (traceEvent instanceof StreamingBegan(var instance, var upstream, var _)) {
            streams.put(instance, upstream);
        } else if (traceEvent instanceof StreamingEnded(var instance, var _)) {
            streams.remove(instance);
        } else if (traceEvent instanceof BecameWritable became) {
            violated(atNanos, became.instance() + " accepts writes in a standby cluster");
        } else if (traceEvent instanceof EventPersisted persisted
                && persisted.event() instanceof PromotionStarted started
                && declared) {
            violated(atNanos, started.leader() + " is promoted although the cluster is declared as a standby cluster");
        }
        if (!observed.isBuilt() || isFollowing(atNanos)) {
            followedNanos = atNanos;
        } else if (atNanos - Math.max(followedNanos, observed.faults().lastDisturbanceNanos()) > rtoNanos) {
            judge(atNanos);
            followedNanos = atNanos;
        }
    }

    /** It accepts no writes, so it goes on without the key. */
    private Optional<InstanceId> leaderCutFromEtcd(long atNanos) {
        return observed.journal()
                .flatMap(ClusterState::leader)
                .map(Leadership::instance)
                .filter(leader -> observed.faults().active(atNanos, 0).stream()
                        .anyMatch(injected -> injected.fault() instanceof Fault.CutFromEtcd && injected.hits(leader)));
    }

    private boolean isFollowing(long atNanos) {
        return observed.holder()
                .or(() -> leaderCutFromEtcd(atNanos))
                .map(streams::get)
                .filter(upstream -> !isMember(upstream))
                .isPresent();
    }

    private boolean isMember(InstanceId server) {
        return observed.journal().flatMap(state -> state.instance(server)).isPresent();
    }

    private void judge(long atNanos) {
        if (observed.faults().active(atNanos, rtoNanos).stream()
                .anyMatch(injected -> injected.fault() instanceof Fault.OnUpstream
                        || EligibleStandbyIsPromoted.blocksFailover(observed, injected))) {
            return;
        }
        successor(atNanos, observed.journal().orElseThrow())
                .ifPresent(successor -> findings.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "no standby leader has streamed from the upstream for %d s and no new fault has occurred for %d s, although %s is eligible"
                                .formatted(
                                        (atNanos - followedNanos) / 1_000_000_000,
                                        rtoNanos / 1_000_000_000,
                                        successor)));
    }

    private Optional<InstanceId> successor(long atNanos, ClusterState state) {
        return state.instances().values().stream()
                .filter(instance -> Declared.mayBePromoted(instance.spec())
                        && instance.membership() == Membership.JOINED
                        && instance.task().isEmpty()
                        && observed.faults().active(atNanos, rtoNanos + RECOVERY_NANOS).stream()
                                .noneMatch(injected -> injected.hits(instance.id())))
                .map(InstanceState::id)
                .findFirst();
    }

    private void violated(long atNanos, String what) {
        findings.violated(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, atNanos, what);
    }
}
