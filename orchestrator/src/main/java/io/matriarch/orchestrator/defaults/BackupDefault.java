package io.matriarch.orchestrator.defaults;

import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** A changed default of the backups. It leaves a cluster without backups alone. */
abstract class BackupDefault implements ChangedDefault {

    abstract BackupSpec appliedTo(BackupSpec backups);

    abstract Optional<String> effect(BackupSpec backups, List<InstanceSpec> members);

    @Override
    public ClusterSettings appliedTo(ClusterSettings settings, List<InstanceSpec> members) {
        var sidecars = settings.sidecars();
        return sidecars.backups()
                .map(backups -> settings.withPeriphery(sidecars.withBackups(Optional.of(appliedTo(backups)))))
                .orElse(settings);
    }

    @Override
    public Optional<String> effect(ClusterSettings settings, List<InstanceSpec> members) {
        return settings.sidecars().backups().flatMap(backups -> effect(backups, members));
    }

    static BackupSpec withOption(BackupSpec backups, int repository, String name, String value) {
        var all = backups.options();
        var options = new TreeMap<>(repository == 1 ? all.repository() : all.second());
        options.put(name, value);
        return backups.with(repository == 1 ? all.withRepository(options) : all.withSecond(options));
    }
}
