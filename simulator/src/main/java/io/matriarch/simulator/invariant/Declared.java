package io.matriarch.simulator.invariant;

import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.InstanceTags;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.state.ClusterState;
import java.util.Collection;
import java.util.Optional;

/** Reads an instance's declaration independently of the product's code. */
public final class Declared {

    private static final int USUAL_PRIORITY = 1;

    private Declared() {}

    /** Whether it may ever be promoted. */
    public static boolean mayBePromoted(InstanceSpec spec) {
        return (spec.role() == DeclaredRole.PRIMARY || spec.role() == DeclaredRole.REPLICA)
                && tags(spec).filter(PatroniTags::nofailover).isEmpty();
    }

    /** Whether writes may wait for it. */
    public static boolean mayBeSynchronous(InstanceSpec spec) {
        return spec.role() != DeclaredRole.DELAYED
                && tags(spec).filter(PatroniTags::nosync).isEmpty();
    }

    /**
     * Whether {@code one} ranks above {@code other} at equal WAL: it has a higher priority, and has replayed as much.
     */
    public static boolean isPreferred(
            InstanceSpec one, PostgresReport itsReport, InstanceSpec other, PostgresReport othersReport) {
        return priority(one) > priority(other) && replayed(itsReport).isAtLeast(replayed(othersReport));
    }

    private static int priority(InstanceSpec spec) {
        return tags(spec).flatMap(PatroniTags::priority).orElse(USUAL_PRIORITY);
    }

    private static Lsn replayed(PostgresReport report) {
        return report.replayed().orElse(Lsn.ZERO);
    }

    private static Optional<PatroniTags> tags(InstanceSpec spec) {
        return spec.tags().flatMap(InstanceTags::patroni);
    }

    /** Whether the primary may commit with no standby left. */
    public static boolean mayCommitAlone(ClusterSettings settings) {
        return settings.declared(NamedSetting.SYNC_STRICT).equals(Optional.of("false"));
    }

    public static Optional<Integer> nodeCount(ClusterSettings settings) {
        return settings.declared(NamedSetting.SYNC_NODE_COUNT).map(Integer::parseInt);
    }

    /** Whether {@code pg_sync_node_count} of {@code others} are to be synchronous rather than {@code standby}. */
    public static boolean isOutranked(ClusterState state, InstanceId standby, Collection<InstanceId> others) {
        return nodeCount(state.settings())
                .filter(count -> others.stream()
                                .filter(other -> syncRank(state, other) > syncRank(state, standby))
                                .count()
                        >= count)
                .isPresent();
    }

    private static int syncRank(ClusterState state, InstanceId id) {
        var spec = state.instance(id).orElseThrow().spec();
        return mayBePromoted(spec)
                ? tags(spec)
                        .flatMap(PatroniTags::others)
                        .map(all -> all.get("sync_priority"))
                        .map(Integer::parseInt)
                        .orElse(USUAL_PRIORITY)
                : 0;
    }
}
