package io.matriarch.orchestrator.backup;

import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.plan.Planner;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.core.recovery.RestorePlanner;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.orchestrator.journal.IncidentLogs;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.protocol.backup.BackupCatalog;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.leadership.Leadership;
import io.matriarch.protocol.state.ClusterState;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Collects what a {@link RestorePlanner} needs: the journal's timelines, and the repositories as the agents read them now. */
public record RestorePlanning(ClusterGateway gateway, IncidentLogs logs, InstantSource clock) {

    public CompletionStage<DecisionContext> context(ClusterName cluster) {
        return gateway.view(cluster)
                .thenApply(view -> view.orElseThrow(() -> AsyncJournal.noSuchCluster(cluster))
                        .context(clock.instant()));
    }

    /** Like {@link #context}, with the reported backups, for a command whose plan is computed here. */
    CompletionStage<DecisionContext> contextOfPlan(ClusterName cluster) {
        return gateway.view(cluster)
                .thenApply(view -> view.orElseThrow(() -> AsyncJournal.noSuchCluster(cluster))
                        .contextWithBackups(clock.instant()));
    }

    /**
     * The planner for those hosts, the preferred one first.
     *
     * @param archivesFirst whether the primary is to archive its current WAL segment before any host reads
     */
    public CompletionStage<RestorePlanner> planner(
            ClusterState state, List<InstanceId> hosts, boolean archivesFirst, Optional<RestoreQuery> query) {
        var answers = new ConcurrentHashMap<InstanceId, BackupCatalog>();
        var primary = state.leader().map(Leadership::instance).filter(_ -> archivesFirst && !state.isStandby()).stream()
                .toList();
        // The first read of a long journal takes as long as reading the repositories, so both run concurrently.
        var journalRead = logs.ask(state.name(), IncidentLog::sequence);
        return read(primary, true, query, answers)
                .thenCompose(_ ->
                        read(hosts.stream().filter(id -> !primary.contains(id)).toList(), false, query, answers))
                .thenCompose(_ -> journalRead.thenCompose(_ -> logs.ask(state.name(), IncidentLog::timelines)))
                .thenApply(log -> {
                    var catalogs = new LinkedHashMap<InstanceId, BackupCatalog>();
                    hosts.forEach(id -> catalogs.put(id, answers.get(id)));
                    return new RestorePlanner(
                            catalogs,
                            log,
                            archive -> log.periods().stream()
                                    .anyMatch(period -> period.system().equals(archive.system())));
                });
    }

    private CompletionStage<Void> read(
            List<InstanceId> hosts,
            boolean archivesFirst,
            Optional<RestoreQuery> query,
            Map<InstanceId, BackupCatalog> answers) {
        return CompletableFuture.allOf(hosts.stream()
                .map(id -> gateway.catalog(id, archivesFirst, query)
                        .thenAccept(catalog -> answers.put(id, catalog))
                        .toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    /** The best plan that its host can carry out. Only hosts that have the best backup are considered. */
    public CompletionStage<RestorePlan> feasiblePlan(ClusterName cluster, RestorePlanner planner, RestoreQuery query) {
        var plans = plans(cluster, planner, query.restoration());
        var byHost = new LinkedHashMap<InstanceId, RestorePlan>();
        plans.stream()
                .filter(plan -> plan.backup().equals(plans.getFirst().backup()))
                .forEach(plan -> byHost.putIfAbsent(plan.host(), plan));
        var check = new RestoreQuery(plans.getFirst().pinned(query.restoration()), query.job(), true);
        return firstCapableHost(List.copyOf(byHost.keySet()), check)
                .thenApply(host -> Objects.requireNonNull(byHost.get(host)));
    }

    /**
     * The first of those hosts whose agent finds no obstacle in time. Fails with a {@link Rejection} if
     * each has an obstacle.
     */
    public CompletionStage<InstanceId> firstCapableHost(List<InstanceId> hosts, RestoreQuery check) {
        var answers = new ConcurrentHashMap<InstanceId, BackupCatalog>();
        Function<InstanceId, BackupCatalog> of = id -> Objects.requireNonNull(answers.get(id));
        return read(hosts, false, Optional.of(check), answers).thenApply(_ -> {
            var obstacles = hosts.stream()
                    .flatMap(id -> of.apply(id).obstacle().map(why -> id + ": " + why).stream())
                    .collect(Collectors.joining("; "));
            return hosts.stream()
                    .filter(id -> of.apply(id).obstacle().isEmpty())
                    .filter(_ -> hosts.stream().map(of).noneMatch(BackupCatalog::obstructsEveryHost))
                    .findFirst()
                    .orElseThrow(() -> new Rejection(Fault.NOT_RESTORABLE, obstacles));
        });
    }

    /** @throws Rejection if no backup reaches the target */
    private List<RestorePlan> plans(ClusterName cluster, RestorePlanner planner, RestoreSpec asked) {
        return switch (planner.plan(asked)) {
            case RestorePlanner.Choice.Found(var plans) -> plans;
            case RestorePlanner.Choice.None(var why) ->
                throw new Rejection(
                        Fault.NOT_RESTORABLE,
                        "%s; `matriarch backups %s` shows what can be restored"
                                .formatted(
                                        asked.target() instanceof RecoveryTarget.Moment(var at)
                                                        && at.isAfter(clock.instant())
                                                ? at + " is in the future"
                                                : why,
                                        cluster));
        };
    }

    /** Runs the cluster's decider, so that a refusal is found before the repositories are read. */
    public static Decision decide(DecisionContext context, ClusterCommand command) {
        return ClusterDecider.decide(context.state(), command, context.observed(), context.now(), context.ids());
    }

    /** @throws Rejection if the cluster would refuse the command */
    static Plan plan(DecisionContext context, ClusterCommand command) {
        return switch (decide(context, command)) {
            case Decision.Accepted accepted -> Planner.of(ClusterDecider.RULES, context, command, accepted.events());
            case Decision.Refused(var refusal) -> throw Rejection.of(refusal);
        };
    }
}
