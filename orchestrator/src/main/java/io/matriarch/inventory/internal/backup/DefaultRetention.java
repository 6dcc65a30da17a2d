package io.matriarch.inventory.internal.backup;

import io.matriarch.inventory.DeclaredCluster;
import io.matriarch.inventory.internal.variable.Declarations;
import io.matriarch.inventory.yaml.YamlNode;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.internal.backup.BackrestOptions;
import io.matriarch.protocol.internal.backup.Retention;
import io.matriarch.protocol.spec.BackupSpec;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The default repository keeps two full backups. That default must not delete backups that were kept there under another retention. */
public final class DefaultRetention {

    private DefaultRetention() {}

    /**
     * The declaration without a retention for the default repository; empty if the default may stay.
     *
     * @param state of the cluster with that name, even if it was removed: its backups are still there
     * @param wouldExpire whether its hosts have more backups than the default keeps
     */
    public static Optional<DeclaredCluster> lifted(DeclaredCluster declared, ClusterState state, boolean wouldExpire) {
        var location = BackrestOptions.location(BackupSpec.LOCAL, 1);
        var keptMore = state.settings()
                .around()
                .backups()
                .flatMap(before -> BackrestOptions.retentionAt(before, location))
                .filter(before -> before.byDays() || before.full() > BackupSpec.LOCAL.retainedFull())
                .isPresent();
        var settings = declared.spec().settings();
        return settings.around()
                .backups()
                .filter(_ -> keptMore || wouldExpire)
                .flatMap(backups -> IntStream.rangeClosed(1, backups.repositories())
                        .filter(number ->
                                BackrestOptions.location(backups, number).equals(location))
                        .filter(number -> !isDefined(declared, number))
                        .mapToObj(number -> unlimited(backups, number))
                        .findFirst())
                .map(backups -> Declarations.with(
                        declared, settings.withPeriphery(settings.around().withBackups(Optional.of(backups)))));
    }

    /** Whether {@code pgbackrest_repo} has the options of repository 1 or 2. Only {@code local} can be used without them. */
    private static boolean isDefined(DeclaredCluster declared, int number) {
        var method = number == 1 ? "pgbackrest_method" : "pgbackrest_second_method";
        return declared.variables().values().stream()
                .anyMatch(variables -> variables.get("pgbackrest_repo") instanceof YamlNode.Mapping all
                        && all.entries().get(name(variables, method)) instanceof YamlNode.Mapping);
    }

    private static String name(Map<String, YamlNode> variables, String method) {
        return variables.get(method) instanceof YamlNode.Scalar name && name.kind() != YamlNode.Kind.NULL
                ? name.text()
                : "local";
    }

    private static BackupSpec unlimited(BackupSpec backups, int number) {
        if (number == 2) {
            var second = new TreeMap<>(backups.options().second());
            second.put("retention-full", Integer.toString(Retention.UNLIMITED));
            return backups.with(backups.options().withSecond(second));
        }
        return new BackupSpec(
                backups.directory(),
                Retention.UNLIMITED,
                false,
                backups.schedule(),
                backups.s3(),
                backups.bundles(),
                backups.cipherRevision(),
                backups.first(),
                backups.more());
    }
}
