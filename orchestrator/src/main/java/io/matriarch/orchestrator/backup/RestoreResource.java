package io.matriarch.orchestrator.backup;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.recovery.RestorePlan;
import io.matriarch.core.recovery.RestorePlanner;
import io.matriarch.orchestrator.operation.AffectedClusters;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.RestoreRequest;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.RecoveryBody;
import io.matriarch.orchestrator.wire.RestorePlanBody;
import io.matriarch.protocol.backup.RecoveryTarget;
import io.matriarch.protocol.backup.RestoreSpec;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.job.RestoreQuery;
import io.matriarch.protocol.leadership.DurabilityReport;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.HostEligibility;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** What can be restored, the plan of a restore, and the restore. */
public record RestoreResource(RestorePlanning planning) {

    public List<Route> routes() {
        var affected = new AffectedClusters(planning.gateway());
        return List.of(
                Route.get("/v1/clusters/{name}/recovery", this::recovery)
                        .withContract(Contract.of(
                                        "Read the repositories: the ranges of time that can be restored, and every backup.")
                                .returning(RecoveryBody.class, "Ranges and backups, oldest first.")),
                Route.post("/v1/clusters/{name}/restore", affected.withStandbys(this::restore))
                        .withContract(Contract.command(
                                        "Restore the cluster to a point in time. Recovery runs in a separate data directory while the cluster stays online.")
                                .reading(
                                        RestoreRequest.class, "{\"to\":\"time\",\"target\":\"2026-01-02T03:04:05Z\"}")),
                Route.post("/v1/clusters/{name}/restore/plan", affected.withStandbys(this::plan))
                        .withContract(Contract.of(
                                        "Show the host, backup and timeline of a restore, what it would discard and its expected time. The primary archives its current WAL segment; nothing else changes.")
                                .reading(RestoreRequest.class, "{\"to\":\"time\",\"target\":\"2026-01-02T03:04:05Z\"}")
                                .returning(RestorePlanBody.class, "The plan.")));
    }

    private CompletionStage<HttpResponse> recovery(Call call) {
        return planning.context(call.checkParameters().cluster())
                .thenCompose(context -> planning.planner(
                        context.state(),
                        primaryFirst(
                                context,
                                _ -> context.state()
                                        .settings()
                                        .sidecars()
                                        .backups()
                                        .isPresent()),
                        false,
                        Optional.empty()))
                .thenCompose(planner -> planning.gateway()
                        .view(call.cluster())
                        .thenApply(view -> Responses.json(
                                200,
                                RecoveryBody.of(
                                        planner,
                                        view.orElseThrow(() -> AsyncJournal.noSuchCluster(call.cluster())),
                                        planning.clock().instant()))));
    }

    /** If no agent has answered, the restoring agent chooses the backup from its own repositories. */
    private CompletionStage<HttpResponse> restore(Call call) {
        var asked = command(call);
        return planning.context(call.cluster())
                .thenCompose(context -> planner(context, asked).thenCompose(planner -> {
                    var commands = new CommandResource(planning.gateway());
                    if (planner.catalogs().values().stream()
                            .allMatch(catalog -> catalog.problem().isPresent())) {
                        return commands.execute(_ -> asked).handle(call);
                    }
                    return choose(context, planner, asked)
                            .thenCompose(plan -> commands.execute(
                                            _ -> pinned(plan, asked),
                                            made -> completed(made, plan, warnings(context, planner, plan, asked)))
                                    .handle(call));
                }));
    }

    private CompletionStage<HttpResponse> plan(Call call) {
        var asked = command(call);
        return planning.contextOfPlan(call.cluster()).thenCompose(context -> {
            var _ = RestorePlanning.plan(context, asked);
            return planner(context, asked)
                    .thenCompose(planner -> choose(context, planner, asked).thenApply(plan -> {
                        var made = completed(
                                RestorePlanning.plan(context, pinned(plan, asked)),
                                plan,
                                warnings(context, planner, plan, asked));
                        return Responses.json(200, RestorePlanBody.of(context, asked.restoration(), plan, made));
                    }));
        });
    }

    private static Plan completed(Plan made, RestorePlan restore, List<String> warnings) {
        var source = "the recovery starts from backup %s in %s, which ended at %s; the archive reaches %s"
                .formatted(
                        restore.backup().label(),
                        restore.repository(),
                        restore.backup().endedAt(),
                        restore.reach().archivedAt());
        return made.with(List.of(source), List.of(), warnings);
    }

    private CompletionStage<RestorePlanner> planner(DecisionContext context, ClusterCommand.Restore asked) {
        var state = context.state();
        var hasBackups = state.settings().sidecars().backups().isPresent() && !state.isStandby();
        var hosts = primaryFirst(
                context,
                id -> hasBackups
                        && state.instance(id).orElseThrow().spec().role().mayBePromoted()
                        && asked.instance()
                                .map(id::equals)
                                .orElseGet(() -> HostEligibility.of(state, id)
                                        .differences()
                                        .isEmpty()));
        return planning.planner(state, hosts, !hosts.isEmpty(), Optional.of(query(asked)));
    }

    private static RestoreQuery query(ClusterCommand.Restore asked) {
        return new RestoreQuery(asked.restoration(), Optional.empty(), false);
    }

    private static List<InstanceId> primaryFirst(DecisionContext context, Predicate<InstanceId> which) {
        return context.members(which).stream()
                .sorted(Comparator.comparing(id -> !context.state().isLedBy(id)))
                .toList();
    }

    private CompletionStage<RestorePlan> choose(
            DecisionContext context, RestorePlanner planner, ClusterCommand.Restore asked) {
        return planning.feasiblePlan(context.state().name(), planner, query(asked))
                .thenApply(plan -> outsideUpgrade(context.state(), plan));
    }

    private static RestorePlan outsideUpgrade(ClusterState state, RestorePlan plan) {
        if (changesVersion(state, plan) && state.majorUpgrade().isPresent()) {
            throw new Rejection(
                    Fault.NOT_RESTORABLE,
                    "backup %s is of PostgreSQL %d, and the major upgrade has not ended: confirm it or roll it back first"
                            .formatted(plan.backup().label(), plan.archive().major()));
        }
        return plan;
    }

    private static boolean changesVersion(ClusterState state, RestorePlan plan) {
        return !state.system().equals(Optional.of(plan.archive().system()));
    }

    private static ClusterCommand pinned(RestorePlan plan, ClusterCommand.Restore asked) {
        return new ClusterCommand.Restore(Optional.of(plan.host()), plan.pinned(asked.restoration()));
    }

    private static List<String> warnings(
            DecisionContext context, RestorePlanner planner, RestorePlan plan, ClusterCommand.Restore asked) {
        var warnings = new ArrayList<String>();
        HostEligibility.of(context.state(), plan.host())
                .finding()
                .ifPresent(what -> warnings.add(plan.host() + " " + what));
        if (changesVersion(context.state(), plan)) {
            warnings.add("the cluster returns to PostgreSQL %d, which every host needs; all other members are cloned"
                    .formatted(plan.archive().major()));
        }
        if (asked.restoration().target() instanceof RecoveryTarget.EndOfWal) {
            planner.problems()
                    .forEach(problem ->
                            warnings.add("the WAL ends at %s, and there may be more in what cannot be read: %s"
                                    .formatted(plan.reach().archivedAt(), problem)));
        }
        if (asked.restoration().target() instanceof RecoveryTarget.EndOfBackup
                && asked.restoration().backup().isEmpty()) {
            planner.problems()
                    .forEach(problem -> warnings.add("there may be a newer backup in what cannot be read: " + problem));
        }
        if (asked.restoration().target() instanceof RecoveryTarget.EndOfWal && plan.lacksKnownWal()) {
            warnings.add("recovery ends at %s, because the archive lacks %s".formatted(plan.end(), plan.missing()));
        }
        if (asked.restoration().acceptsUnarchived().isPresent()) {
            warnings.add(
                    "with a named backup the restore goes on if archiving stands still, and loses what is not archived");
        }
        if (RestorePlan.isSearchedFor(asked.restoration().target())) {
            var own = planner.backups().stream()
                    .filter(one -> one.host().equals(plan.host()))
                    .map(RestorePlan::backup)
                    .toList();
            planner.backups().stream()
                    .filter(one -> !own.contains(one.backup()))
                    .map(RestorePlan::host)
                    .distinct()
                    .forEach(other -> warnings.add(
                            "only the backups of %s are searched; if the target is not found, try --instance %s"
                                    .formatted(plan.host(), other)));
        }
        plan.problem()
                .ifPresent(problem ->
                        warnings.add("backup %s: %s".formatted(plan.backup().label(), problem)));
        subscriptionWarning(context).ifPresent(warnings::add);
        return warnings;
    }

    /**
     * A publisher resumes from the position that its slot has confirmed. Every member has pg_subscription, so a standby
     * can report for a primary that is down.
     */
    private static Optional<String> subscriptionWarning(DecisionContext context) {
        var consequence =
                "publishers do not resend what %s received after the target, so copy the subscribed tables again";
        var subscriptions =
                primaryFirst(
                                context,
                                id -> context.observed()
                                        .node(id)
                                        .currentReport()
                                        .isPresent())
                        .stream()
                        .flatMap(id -> context.observed().node(id).storage().integrityOrNone().durability().stream())
                        .map(DurabilityReport::subscriptions)
                        .findFirst();
        if (subscriptions.isEmpty()) {
            return Optional.of(
                    "it is not known whether the cluster has subscriptions; " + consequence.formatted("those"));
        }
        var ofSource = context.state().settings().databaseSettings().origin().isPresent()
                ? ". If the backup was taken by the source of pg_pitr, they are disabled until you resume them (docs/backups.md)"
                : "";
        return subscriptions
                .filter(names -> names.total() > 0)
                .map(names -> consequence.formatted("these subscriptions") + ": " + names.words() + ofSource);
    }

    private static ClusterCommand.Restore command(Call call) {
        var body = Bodies.read(call.checkParameters(), RestoreRequest.class);
        var target = Bodies.checked("/target", body.target(), value -> RecoveryTarget.parse(body.to(), value));
        var timeline = body.timeline().map(number -> Bodies.checked("/timeline", number, Timeline::new));
        var restoration =
                Bodies.checked("/backup", body.backup(), backup -> new RestoreSpec(target, backup, timeline, false));
        var exclusive = Bodies.checked(
                "/exclusive",
                body.exclusive().orElse(false),
                value -> new RestoreSpec(target, restoration.backup(), timeline, value));
        return new ClusterCommand.Restore(
                body.instance().map(value -> Bodies.checked("/instance", value, InstanceId::parse)),
                exclusive
                        .acceptingInvalid(body.acceptInvalidDatabases().orElse(false))
                        .acceptingUnarchived(target instanceof RecoveryTarget.EndOfWal
                                && body.backup().isPresent()));
    }
}
