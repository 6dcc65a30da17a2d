package io.matriarch.simulator.invariant;

import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.InstanceState;
import io.matriarch.protocol.cluster.Leadership;
import io.matriarch.protocol.cluster.Membership;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.event.PromotionStarted;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.simulator.fault.Fault;
import io.matriarch.simulator.history.Happening;
import io.matriarch.simulator.history.Happening.BecameWritable;
import io.matriarch.simulator.history.Happening.CommandGiven;
import io.matriarch.simulator.history.Happening.EventPersisted;
import io.matriarch.simulator.history.Happening.StreamingBegan;
import io.matriarch.simulator.history.Happening.StreamingEnded;
import io.matriarch.simulator.invariant.internal.failover.WhoCanLeadLeads;
import io.matriarch.simulator.invariant.internal.scene.Checker;
import io.matriarch.simulator.invariant.internal.scene.Declared;
import io.matriarch.simulator.invariant.internal.scene.Scene;
import io.matriarch.simulator.invariant.internal.scene.Verdicts;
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

    private final Scene scene;
    private final Verdicts verdicts;
    private final long rtoNanos;
    private final Map<InstanceId, InstanceId> streams = new TreeMap<>();
    private boolean declared;
    private long followedNanos;

    StandbyClustersFollow(Scene scene, Verdicts verdicts, Duration rto) {
        this.scene = scene;
        this.verdicts = verdicts;
        this.rtoNanos = rto.toNanos();
    }

    @Override
    public boolean hearsReports() {
        return true;
    }

    @Override
    public void on(long atNanos, Happening happening) {
        if (happening instanceof CommandGiven(ClusterCommand.Apply(var spec))) {
            declared = spec.settings().inside().upstream().isPresent();
        }
        if (scene.outside().isEmpty()) {
            return;
        }
        if (happening instanceof StreamingBegan(var instance, var upstream, var _)) {
            streams.put(instance, upstream);
        } else if (happening instanceof StreamingEnded(var instance, var _)) {
            streams.remove(instance);
        } else if (happening instanceof BecameWritable became) {
            violated(atNanos, became.instance() + " accepts writes in a standby cluster");
        } else if (happening instanceof EventPersisted persisted
                && persisted.event() instanceof PromotionStarted started
                && declared) {
            violated(atNanos, started.leader() + " is promoted although the cluster is declared as a standby cluster");
        }
        if (!scene.isBuilt() || isFollowing(atNanos)) {
            followedNanos = atNanos;
        } else if (atNanos - Math.max(followedNanos, scene.troubles().lastStirNanos()) > rtoNanos) {
            judge(atNanos);
            followedNanos = atNanos;
        }
    }

    /** It accepts no writes, so it goes on without the key. */
    private Optional<InstanceId> leaderCutFromEtcd(long atNanos) {
        return scene.journal()
                .flatMap(ClusterState::leader)
                .map(Leadership::instance)
                .filter(leader -> scene.troubles().felt(atNanos, 0).stream()
                        .anyMatch(trouble -> trouble.fault() instanceof Fault.CutFromEtcd && trouble.hits(leader)));
    }

    private boolean isFollowing(long atNanos) {
        return scene.holder()
                .or(() -> leaderCutFromEtcd(atNanos))
                .map(streams::get)
                .filter(upstream -> !isMember(upstream))
                .isPresent();
    }

    private boolean isMember(InstanceId server) {
        return scene.journal().flatMap(state -> state.instance(server)).isPresent();
    }

    private void judge(long atNanos) {
        if (scene.troubles().felt(atNanos, rtoNanos).stream()
                .anyMatch(trouble ->
                        trouble.fault() instanceof Fault.OnUpstream || WhoCanLeadLeads.holdsUp(scene, trouble))) {
            return;
        }
        heir(atNanos, scene.journal().orElseThrow())
                .ifPresent(heir -> verdicts.violated(
                        Invariant.NO_OPERATION_STUCK,
                        atNanos,
                        "no standby leader has streamed from the upstream for %d s and no new fault has occurred for %d s, although %s is eligible"
                                .formatted((atNanos - followedNanos) / 1_000_000_000, rtoNanos / 1_000_000_000, heir)));
    }

    private Optional<InstanceId> heir(long atNanos, ClusterState state) {
        return state.instances().values().stream()
                .filter(instance -> Declared.toLead(instance.spec())
                        && instance.membership() == Membership.JOINED
                        && instance.task().isEmpty()
                        && scene.troubles().felt(atNanos, rtoNanos + RECOVERY_NANOS).stream()
                                .noneMatch(trouble -> trouble.hits(instance.id())))
                .map(InstanceState::id)
                .findFirst();
    }

    private void violated(long atNanos, String what) {
        verdicts.violated(Invariant.WRITABLE_ONLY_UNDER_AUTHORITY, atNanos, what);
    }
}
