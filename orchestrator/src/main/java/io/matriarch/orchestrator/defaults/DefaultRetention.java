package io.matriarch.orchestrator.defaults;

import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.yaml.YamlNode;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.backup.Retention;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Without {@code retention_full}, a repository keeps two full backups. {@code apply} refuses that where it would expire one that is kept now. */
public final class DefaultRetention extends BackupDefault {

    private final int repository;

    /** @param repository 1 or 2 */
    public DefaultRetention(int repository) {
        this.repository = repository;
    }

    @Override
    public String key() {
        return "retention_full";
    }

    @Override
    public String formerValue() {
        return "off";
    }

    @Override
    public boolean isDeclaredIn(DeclaredCluster cluster) {
        var method = repository == 1 ? "pgbackrest_method" : "pgbackrest_second_method";
        return cluster.variables().values().stream()
                .anyMatch(variables -> variables.get("pgbackrest_repo") instanceof YamlNode.Mapping all
                        && all.entries().get(text(variables.get(method)).orElse("local"))
                                instanceof YamlNode.Mapping options
                        && Stream.of(key(), key().replace('_', '-'))
                                .anyMatch(name ->
                                        text(options.entries().get(name)).isPresent()));
    }

    private static Optional<String> text(@Nullable YamlNode node) {
        return node instanceof YamlNode.Scalar scalar && scalar.kind() != YamlNode.Kind.NULL
                ? Optional.of(scalar.text())
                : Optional.empty();
    }

    @Override
    BackupSpec appliedTo(BackupSpec backups) {
        var kept = BackupSpec.LOCAL.retainedFull();
        if (!appliesTo(backups)
                || Retention.of(BackrestOptions.repository(backups, repository)).full() != Retention.UNLIMITED) {
            return backups;
        }
        return repository == 2
                ? withOption(backups, 2, "retention-full", Integer.toString(kept))
                : backups.with().retainedFull(kept).retainedByDays(false).build();
    }

    private boolean appliesTo(BackupSpec backups) {
        return repository <= backups.repositories() && BackrestOptions.expires(backups);
    }

    @Override
    Optional<String> effect(BackupSpec backups, List<InstanceSpec> members) {
        return Optional.of("repo%d (pgbackrest_repo) keeps two full backups and their WAL, instead of all"
                        .formatted(repository))
                .filter(_ -> appliesTo(backups));
    }

    public String refusal() {
        return "repo%d has backups, or may have, that the default retention of two full backups would expire; declare retention_full in pgbackrest_repo: a number, or off to keep all. A host that has not answered may have some: start it, or apply fewer clusters at once"
                .formatted(repository);
    }
}
