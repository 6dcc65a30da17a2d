package io.matriarch.orchestrator.apply;

import io.matriarch.orchestrator.backup.RepositoryCheck;
import io.matriarch.orchestrator.backup.RepositoryProbes;
import io.matriarch.orchestrator.defaults.ChangedDefaults;
import io.matriarch.orchestrator.defaults.DefaultRetention;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.variable.InventoryError;
import io.matriarch.protocol.backup.BackrestOptions;
import io.matriarch.protocol.backup.BackupSchedule;
import io.matriarch.protocol.backup.BackupSpec;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.Lifecycle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Probes the repositories of one {@code apply} from their hosts. The default repository is only listed, because a
 * cluster is created with it even where pgBackRest is missing.
 *
 * @param declared the inventory as it was read
 */
record RepositoryValidation(RepositoryProbes probes, Inventory declared, Map<ClusterName, ClusterState> current) {

    /** @param after the clusters up to this name are applied already, and the declared repositories of all have been tried */
    CompletionStage<ApplyDraft> run(ApplyDraft draft, String after, boolean dryRun) {
        var checks = draft.inventory().clusters().values().stream()
                .filter(cluster -> isDeclared(cluster.spec().name())
                        ? after.isEmpty()
                        : cluster.spec().name().value().compareTo(after) > 0)
                .flatMap(cluster ->
                        RepositoryProbes.backups(cluster).map(backups -> check(draft, cluster, backups)).stream())
                .toList();
        var areDefaults = checks.stream()
                .noneMatch(check ->
                        isDeclared(check.declared().name()) || check.present().isPresent());
        return probes.run(declared.file(), checks, !dryRun, areDefaults).thenApply(verdicts -> {
            verdicts.replaceAll((name, verdict) -> isDeclared(name) ? verdict : verdict.ofListing());
            var errors = verdicts.entrySet().stream()
                    .flatMap(verdict ->
                            errors(draft.inventory().cluster(verdict.getKey()).orElseThrow(), verdict.getValue()))
                    .toList();
            if (!errors.isEmpty()) {
                throw InventoryRequests.refused(errors);
            }
            return draft.withRepositories(verdicts);
        });
    }

    private boolean isDeclared(ClusterName name) {
        return declared.cluster(name).flatMap(RepositoryProbes::backups).isPresent();
    }

    private RepositoryCheck check(ApplyDraft draft, DeclaredCluster cluster, BackupSpec backups) {
        var name = cluster.spec().name();
        var owners = draft.passwords().getOrDefault(name, List.of());
        return new RepositoryCheck(
                cluster.spec(),
                backups,
                cluster.backupSecrets(),
                Optional.ofNullable(current.get(name)).filter(state -> state.lifecycle() == Lifecycle.MANAGED),
                Stream.of(1, 2)
                        .filter(number -> owners.contains(DeclaredSecrets.REPOSITORIES.get(number - 1)))
                        .toList());
    }

    private Stream<InventoryError> errors(DeclaredCluster cluster, RepositoryCheck.Verdict verdict) {
        var name = cluster.spec().name();
        var retentions = Stream.of(1, 2)
                .filter(number -> verdict.losing().contains(number) || keptMoreBeforeItsRemoval(cluster, number))
                .map(DefaultRetention::new)
                .filter(retention -> !retention.isDeclaredIn(cluster))
                .map(DefaultRetention::refusal);
        var schedule = Stream.of(
                        "the default schedule, a full backup each night, would expire the present backups within days; declare pg_crontab: its lines, or off")
                .filter(_ -> (verdict.outlastsNightly() || dropsItsSchedule(cluster))
                        && !ChangedDefaults.SCHEDULE.isDeclaredIn(cluster));
        return Stream.concat(
                verdict.errors().stream(),
                Stream.concat(retentions, schedule)
                        .map(rule -> new InventoryError(declared.file(), name + ".pgbackrest_repo", 0, "", rule)));
    }

    private boolean dropsItsSchedule(DeclaredCluster cluster) {
        return Optional.ofNullable(current.get(cluster.spec().name()))
                        .filter(state -> state.lifecycle() == Lifecycle.MANAGED)
                        .flatMap(state -> state.settings().sidecars().backups())
                        .flatMap(BackupSpec::schedule)
                        .filter(schedule -> !schedule.equals(BackupSchedule.NIGHTLY))
                        .isPresent()
                && ChangedDefaults.SCHEDULE
                        .harm(cluster.spec().settings(), cluster.spec().instances())
                        .isPresent();
    }

    /** A removal keeps the backups, also on hosts that cannot be listed now. */
    private boolean keptMoreBeforeItsRemoval(DeclaredCluster cluster, int repository) {
        var removed = Optional.ofNullable(current.get(cluster.spec().name()))
                .filter(state -> state.lifecycle() != Lifecycle.MANAGED)
                .flatMap(state -> state.settings().sidecars().backups());
        return RepositoryProbes.backups(cluster)
                .filter(backups -> repository <= backups.repositories() && BackrestOptions.expires(backups))
                .flatMap(backups -> removed.flatMap(
                        old -> BackrestOptions.retentionAt(old, BackrestOptions.location(backups, repository))))
                .filter(old -> old.byDays() || old.full() > BackupSpec.LOCAL.retainedFull())
                .isPresent();
    }
}
