package io.matriarch.orchestrator.apply;

import io.matriarch.core.decision.Plan;
import io.matriarch.orchestrator.backup.RepositoryCheck;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.ApplyBody;
import io.matriarch.protocol.catalog.DriftReport;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.protocol.value.Withers;
import io.matriarch.protocol.wal.Destruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/**
 * Everything that one {@code apply} will do.
 *
 * @param clusterPlans the plan from each cluster's decider
 * @param destructions what {@code plan} destroys
 * @param passwords for existing clusters, the owners of the passwords that change
 * @param ignoredPasswords the roles whose declared password is ignored, because the cluster was created with another
 * @param drifts manual changes to roles and databases
 * @param owners which cluster each node belongs to
 * @param warnings that no etcd is declared, or a PostgreSQL is newer than tested
 */
@Withers
record ApplyDraft(
        Inventory inventory,
        ApplyPlan plan,
        SortedMap<ClusterName, Plan> clusterPlans,
        SortedMap<ClusterName, List<Destruction>> destructions,
        SortedMap<ClusterName, List<String>> passwords,
        SortedMap<ClusterName, List<String>> ignoredPasswords,
        SortedMap<ClusterName, DriftReport> drifts,
        SortedMap<NodeAddress, ClusterName> owners,
        List<ApplyBody.Notice> warnings,
        EtcdPlan etcd,
        SortedMap<ClusterName, RepositoryCheck.Verdict> repositories)
        implements ApplyDraftBuilder.With {

    /** The kind of a step that reports a difference and changes nothing. */
    private static final String DRIFT = "drift";

    private List<ApplyBody.Notice> notices() {
        var notices = new ArrayList<>(warnings);
        notices.addAll(etcd.notices());
        inventory.notices().forEach(notice -> notices.add(ApplyBody.Notice.of(notice)));
        repositories.forEach((cluster, verdict) -> verdict.notices()
                .forEach(what -> notices.add(
                        new ApplyBody.Notice("adjusted", cluster + ".pgbackrest_repo", 0, cluster + ": " + what))));
        repositories.forEach((cluster, verdict) -> verdict.mirrorNote()
                .ifPresent(what -> notices.add(
                        new ApplyBody.Notice("adjusted", cluster + ".pgbackrest_repo", 0, cluster + ": " + what))));
        return notices;
    }

    ApplyBody body(boolean dryRun, SortedMap<ClusterName, AnswerBody> answers, Optional<String> continueAfter) {
        var steps = steps();
        return new ApplyBody(
                inventory.file(),
                dryRun,
                steps.stream().anyMatch(ApplyBody.Step::changes),
                steps,
                notices(),
                inventory.clusters().values().stream()
                        .map(declared -> cluster(declared, answers))
                        .toList(),
                continueAfter,
                Optional.of(inventory.clusters().keySet().stream()
                        .flatMap(name -> DestructionBody.of(name, destroys(name)).stream())
                        .toList()),
                PlanBody.all(plans().stream()));
    }

    /** The plans of the clusters that change. */
    List<Plan> plans() {
        var changes = steps().stream()
                .filter(ApplyBody.Step::changes)
                .collect(Collectors.groupingBy(
                        ApplyBody.Step::cluster, Collectors.mapping(ApplyBody.Step::sentence, Collectors.toList())));
        return clusterPlans.values().stream()
                .map(made -> made.with(
                        changes.getOrDefault(made.cluster().value(), List.of()), destroys(made.cluster()), List.of()))
                .filter(made -> !made.steps().isEmpty() || !made.harms().isEmpty())
                .toList();
    }

    /** Everything that this apply deletes, overwrites or discards in that cluster. */
    private List<Destruction> destroys(ClusterName cluster) {
        var all = new ArrayList<>(destructions.getOrDefault(cluster, List.of()));

        var verdict = repositories.get(cluster);
        if (verdict != null && verdict.replacesArchiveCommand()) {
            all.add(new Destruction(Destruction.Kind.SETTING, "the present archive_command"));
        }
        if (verdict != null) {
            all.addAll(verdict.destroys());
        }
        return all;
    }

    private List<ApplyBody.Step> steps() {
        var steps =
                new ArrayList<>(plan.steps().stream().map(ApplyBody.Step::of).toList());
        repositories.forEach((cluster, verdict) -> {
            if (verdict.replacesArchiveCommand()) {
                add(
                        steps,
                        cluster,
                        "change-settings",
                        "replace the present archive_command; its archive gets no more WAL (pgbackrest_enabled: false keeps it)");
            }
        });
        etcd.forEachStep((cluster, what) -> add(steps, cluster, "change-settings", what));
        passwords.forEach((cluster, owners) -> {
            if (!owners.isEmpty()) {
                add(steps, cluster, "change-passwords", "change the password of " + String.join(", ", owners));
            }
        });
        drifts.forEach((cluster, drift) ->
                drift.differences().forEach(what -> add(steps, cluster, ApplyBody.REPAIR, "repair " + what)));
        ignoredPasswords.forEach((cluster, roles) -> roles.forEach(role -> add(
                steps,
                cluster,
                DRIFT,
                "the declared password of %s is ignored: the cluster keeps the password it was created with"
                        .formatted(role))));
        drifts.forEach((cluster, drift) -> drift.problem()
                .ifPresent(why ->
                        add(steps, cluster, DRIFT, "cannot check roles and databases for manual changes: " + why)));
        return steps;
    }

    private static void add(List<ApplyBody.Step> steps, ClusterName cluster, String kind, String what) {
        steps.removeIf(
                step -> step.cluster().equals(cluster.value()) && step.kind().equals("unchanged"));
        steps.add(new ApplyBody.Step(cluster.value(), kind, !kind.equals(DRIFT), "%s: %s".formatted(cluster, what)));
    }

    private static ApplyBody.Cluster cluster(DeclaredCluster declared, SortedMap<ClusterName, AnswerBody> answers) {
        var spec = declared.spec();
        return new ApplyBody.Cluster(
                spec.name().value(),
                spec.instances().stream()
                        .map(InstanceSpec::id)
                        .map(InstanceId::value)
                        .toList(),
                Optional.ofNullable(answers.get(spec.name())),
                Optional.of(ApplyBody.Durability.of(spec.settings())));
    }
}
