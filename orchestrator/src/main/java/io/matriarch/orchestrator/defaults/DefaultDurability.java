package io.matriarch.orchestrator.defaults;

import io.matriarch.protocol.leadership.SyncPolicy;
import io.matriarch.protocol.postgres.TuningSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.CrossZoneSync;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.spec.NamedSetting;
import io.matriarch.protocol.spec.ZonePolicy;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Without {@code pg_rpo}, a cluster is synchronous while a standby can confirm commits, and goes on alone when none can. */
final class DefaultDurability implements ChangedDefault {

    private static final int DELAYS_IN_RTO = 10;
    private static final List<String> WITHOUT_STANDBY = List.of("off", "false", "no", "0", "local");

    @Override
    public String key() {
        return "pg_rpo";
    }

    @Override
    public String formerValue() {
        return Long.toString(ClusterSettings.DEFAULT_RPO_BYTES);
    }

    @Override
    public ClusterSettings appliedTo(ClusterSettings settings, List<InstanceSpec> members) {
        if (settings.rpoBytes() != ClusterSettings.DEFAULT_RPO_BYTES || !hasSynchronousCandidate(members)) {
            return settings;
        }
        var named = new TreeMap<>(settings.named().orElseGet(TreeMap::new));
        named.putIfAbsent(
                NamedSetting.SYNC_STRICT.key(),
                Boolean.toString(ZonePolicy.of(settings).sync() == CrossZoneSync.REQUIRE));
        named.putIfAbsent(NamedSetting.FAILOVER_DELAY.key(), settings.rto().toSeconds() / DELAYS_IN_RTO + "s");
        return settings.withRtoAndRpo(settings.rto(), 0).withNamed(named);
    }

    /** A standby that is never promoted would slow commits and give no failover. */
    private static boolean hasSynchronousCandidate(List<InstanceSpec> members) {
        return members.stream()
                .filter(member -> member.role() == DeclaredRole.PRIMARY)
                .findFirst()
                .or(() -> members.stream().filter(InstanceSpec::mayBePromoted).findFirst())
                .map(InstanceSpec::id)
                .filter(primary -> members.stream()
                        .anyMatch(standby -> !standby.id().equals(primary)
                                && standby.mayBePromoted()
                                && standby.mayBeSynchronous()
                                && standby.patroni()
                                        .replicatefrom()
                                        .orElse(primary)
                                        .equals(primary)))
                .isPresent();
    }

    /** Quorum mode would raise a declared {@code synchronous_commit} to {@code on}. */
    @Override
    public boolean isOverruledBy(ClusterSettings settings, List<InstanceSpec> members) {
        return settings.databaseSettings()
                        .tuning()
                        .filter(tuning -> tuning.kind() == TuningSpec.Kind.CRIT)
                        .isPresent()
                || settings.declared(NamedSetting.DEFAULTS).equals(Optional.of("pigsty"))
                || synchronousCommits(settings, members).allMatch(WITHOUT_STANDBY::contains);
    }

    /** The value of each member that can become the primary. */
    private static Stream<String> synchronousCommits(ClusterSettings settings, List<InstanceSpec> members) {
        return members.stream()
                .filter(InstanceSpec::mayBePromoted)
                .map(member -> member.settingsIn(settings).parameters().entrySet().stream()
                        .filter(parameter -> parameter.getKey().equalsIgnoreCase("synchronous_commit"))
                        .map(parameter -> parameter.getValue().toLowerCase(Locale.ROOT))
                        .findFirst()
                        .orElse("on"));
    }

    @Override
    public Optional<String> effect(ClusterSettings settings, List<InstanceSpec> members) {
        return Optional.of("quorum mode replaces async mode, without a restart: each commit waits for a standby"
                + (SyncPolicy.of(settings).strict() ? "" : " while one keeps up")
                + (synchronousCommits(settings, members).anyMatch("remote_apply"::equals)
                        ? ", with remote_apply also for its replay, without a limit"
                        : "")
                + ", a synchronous_commit that was lowered with ALTER SYSTEM is removed"
                + ", and a failover that could lose commits is left to an operator");
    }

    @Override
    public Optional<String> harm(ClusterSettings settings, List<InstanceSpec> members) {
        return AsyncServices.withoutTarget(settings, members).stream()
                .findFirst()
                .or(() -> synchronousCommits(settings, members)
                        .filter(WITHOUT_STANDBY::contains)
                        .findFirst()
                        .map(value ->
                                ("synchronous_commit is raised from %s to on where only some members have that value (a host's pg_parameters"
                                                + " replace the cluster's); the default is pg_rpo: 0 with pg_sync_strict: false")
                                        .formatted(value)));
    }
}
