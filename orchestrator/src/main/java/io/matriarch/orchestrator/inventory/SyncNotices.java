package io.matriarch.orchestrator.inventory;

import io.matriarch.orchestrator.defaults.AsyncServices;
import io.matriarch.orchestrator.variable.Findings;
import io.matriarch.orchestrator.variable.HostVariables;
import io.matriarch.orchestrator.variable.TypedReader;
import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.PatroniTags;
import io.matriarch.protocol.spec.ZonePolicy;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** Adds a notice for each setting of synchronous replication that does not have its intended effect. */
final class SyncNotices {

    private SyncNotices() {}

    /** @param primary where the cluster's settings were read */
    static void add(Findings findings, HostVariables primary, ClusterSettings settings, List<InstanceSpec> instances) {
        BiConsumer<String, String> notice =
                (key, what) -> findings.adjusted(primary.get(key).orElseGet(primary::where), key + " " + what);
        var policy = SyncPolicy.of(settings);
        var quorum = settings.rpoBytes() == 0;
        if (quorum
                && policy.nodeCount().isEmpty()
                && instances.stream()
                        .anyMatch(instance -> instance.patroni().syncPriority() > PatroniTags.DEFAULT_PRIORITY)) {
            notice.accept("sync_priority", "above 1 has no effect without pg_sync_node_count");
        }
        if (!quorum) {
            Stream.of(NamedSetting.SYNC_STRICT, NamedSetting.SYNC_NODE_COUNT)
                    .filter(setting -> primary.get(setting.key())
                            .filter(value -> !TypedReader.isNull(value))
                            .isPresent())
                    .forEach(setting -> notice.accept(setting.key(), "has no effect without quorum mode (pg_rpo: 0)"));
            return;
        }
        AsyncServices.withoutTarget(settings, instances)
                .forEach(sentence -> findings.adjusted(
                        primary.get("pg_services").orElseGet(primary::where), "in quorum mode " + sentence));
        if (policy.strict() && !settings.value(NamedSetting.SYNC_STRICT).orElse(true)) {
            notice.accept(NamedSetting.SYNC_STRICT.key(), "has no effect with pg_cross_zone_sync: require; use prefer");
        }
        var standbys = instances.stream()
                .filter(InstanceSpec::mayBePromoted)
                .mapToLong(leader -> instances.stream()
                        .filter(standby -> maySynchronize(settings, leader, standby))
                        .count())
                .min()
                .orElse(0);
        policy.nodeCount()
                .filter(count -> count > standbys)
                .ifPresent(count -> notice.accept(
                        NamedSetting.SYNC_NODE_COUNT.key(),
                        "is %d, but a primary may have only %d synchronous standbys; its commits then wait for those"
                                .formatted(count, standbys)));
    }

    private static boolean maySynchronize(ClusterSettings settings, InstanceSpec primary, InstanceSpec standby) {
        return !standby.equals(primary)
                && standby.mayBeSynchronous()
                && standby.patroni().replicatefrom().orElse(primary.id()).equals(primary.id())
                && (ZonePolicy.of(settings).sync() == CrossZoneSync.OFF
                        || !standby.zone().equals(primary.zone()));
    }
}
