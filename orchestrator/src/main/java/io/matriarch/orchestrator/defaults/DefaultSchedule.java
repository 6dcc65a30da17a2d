package io.matriarch.orchestrator.defaults;

import io.matriarch.core.time.Crontab;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Without a {@code pg-backup} line, a full backup is taken each night. */
final class DefaultSchedule extends BackupDefault {

    @Override
    public String key() {
        return "pg_crontab";
    }

    @Override
    public String formerValue() {
        return "off";
    }

    /** An empty list is Pigsty's default, and turns nothing off. */
    @Override
    public boolean isDeclaredIn(DeclaredCluster cluster) {
        return cluster.variables().values().stream()
                .anyMatch(variables -> (variables.get(key()) instanceof YamlNode.Scalar off
                                && off.kind() != YamlNode.Kind.NULL)
                        || (variables.getOrDefault(key(), variables.get("node_crontab"))
                                        instanceof YamlNode.Sequence lines
                                && lines.items().stream()
                                        .anyMatch(line -> line instanceof YamlNode.Scalar scalar
                                                && Crontab.backup(scalar.text()).isPresent())));
    }

    @Override
    BackupSpec appliedTo(BackupSpec backups) {
        return backups.withSchedule(backups.schedule().or(() -> Optional.of(BackupSchedule.NIGHTLY)));
    }

    @Override
    Optional<String> effect(BackupSpec backups, List<InstanceSpec> members) {
        return Optional.of("a full backup is taken each night at 01:00 UTC");
    }

    @Override
    public Optional<String> harm(ClusterSettings settings, List<InstanceSpec> members) {
        return settings.sidecars()
                .backups()
                .filter(BackrestOptions::expires)
                .filter(backups -> IntStream.rangeClosed(1, backups.repositories())
                        .mapToObj(number -> Retention.of(BackrestOptions.repository(backups, number)))
                        .anyMatch(retention -> !retention.byDays() && retention.full() != Retention.UNLIMITED))
                .map(
                        _ ->
                                "nightly full backups expire the present ones within days (the default is ['00 01 * * * pg-backup full'])");
    }
}
