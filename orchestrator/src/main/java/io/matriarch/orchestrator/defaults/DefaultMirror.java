package io.matriarch.orchestrator.defaults;

import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;

/** Without {@code mirror}, the promotable members mirror a repository that is a directory. */
final class DefaultMirror extends BackupDefault {

    @Override
    public String key() {
        return BackrestOptions.MIRROR;
    }

    @Override
    public String formerValue() {
        return "false";
    }

    /** Always false, because a declared value is already in the settings. */
    @Override
    public boolean isDeclaredIn(DeclaredCluster cluster) {
        return false;
    }

    @Override
    BackupSpec appliedTo(BackupSpec backups) {
        return BackrestOptions.mirrorable(backups)
                .filter(number -> !BackrestOptions.repository(backups, number).containsKey(key()))
                .map(number -> withOption(backups, number, key(), "y"))
                .orElse(backups);
    }

    @Override
    Optional<String> effect(BackupSpec backups, List<InstanceSpec> members) {
        return BackrestOptions.mirrored(backups)
                .filter(_ -> members.stream()
                                .filter(member -> member.role().mayBePromoted())
                                .count()
                        > 1)
                .map(
                        _ ->
                                "unless the hosts share its directory, each promotable standby keeps a copy of the repository (pgbackrest_repo), which takes as much space as on the primary");
    }
}
