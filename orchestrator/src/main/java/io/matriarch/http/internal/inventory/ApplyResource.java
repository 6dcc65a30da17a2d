package io.matriarch.http.internal.inventory;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.matriarch.cluster.ClusterGateway;
import io.matriarch.cluster.ClusterView;
import io.matriarch.cluster.CommandAnswer;
import io.matriarch.cluster.LiveInputs;
import io.matriarch.cluster.internal.DecisionContext;
import io.matriarch.cluster.internal.catalog.CatalogDecisions;
import io.matriarch.cluster.internal.catalog.CatalogPlans;
import io.matriarch.cluster.internal.drain.DrainWarnings;
import io.matriarch.dcs.internal.EtcdChanges;
import io.matriarch.explain.internal.access.AccessNotices;
import io.matriarch.explain.internal.discard.DestructionBody;
import io.matriarch.handover.HandoverFailure;
import io.matriarch.handover.HandoverPlanner;
import io.matriarch.http.HttpPorts;
import io.matriarch.http.internal.backup.RepositoryProbes;
import io.matriarch.http.internal.operation.Placements;
import io.matriarch.http.internal.route.Answers;
import io.matriarch.http.internal.route.Bodies;
import io.matriarch.http.internal.route.Bounded;
import io.matriarch.http.internal.route.Call;
import io.matriarch.http.internal.route.Contract;
import io.matriarch.http.internal.route.Fault;
import io.matriarch.http.internal.route.Journal;
import io.matriarch.http.internal.route.Parameter;
import io.matriarch.http.internal.route.Rejection;
import io.matriarch.http.internal.route.Reply;
import io.matriarch.http.internal.route.Route;
import io.matriarch.http.wire.AnswerBody;
import io.matriarch.http.wire.ApplyBody;
import io.matriarch.http.wire.ApplyRequest;
import io.matriarch.http.wire.Problem.Violation;
import io.matriarch.http.wire.Shown;
import io.matriarch.inventory.ApplyPlan;
import io.matriarch.inventory.DeclaredCluster;
import io.matriarch.inventory.Inventory;
import io.matriarch.inventory.InventoryError;
import io.matriarch.inventory.InventoryNotice;
import io.matriarch.inventory.InventoryParser;
import io.matriarch.inventory.InventoryReading;
import io.matriarch.inventory.PlanStep;
import io.matriarch.inventory.SecretSource;
import io.matriarch.inventory.internal.HostLookup;
import io.matriarch.inventory.internal.discard.ApplyDestructions;
import io.matriarch.inventory.yaml.YamlReader;
import io.matriarch.lease.EtcdChoice;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.agent.DriftReport;
import io.matriarch.protocol.agent.ParameterReport;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.cluster.Lifecycle;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.internal.TestedVersions;
import io.matriarch.protocol.internal.catalog.CatalogObject;
import io.matriarch.protocol.internal.discard.Destruction;
import io.matriarch.protocol.spec.InstanceSpec;
import io.matriarch.repository.internal.RepositoryCheck;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Converging on an inventory: read it whole or refuse it whole, plan, command each cluster. */
public final class ApplyResource {

    private static final Parameter MOVE_ETCD = Parameter.query(
            "moveEtcd",
            boolean.class,
            "Move running clusters to the declared etcd if it is another etcd cluster than theirs.");
    private static final String EXAMPLE = """
            {"file": "inventory.yml",
             "text": "all: { children: { pg-test: { hosts: { 10.0.0.1: { pg_seq: 1, pg_role: primary }, 10.0.0.2: { pg_seq: 2, pg_role: replica } }, vars: { pg_cluster: pg-test } } } }",
             "dryRun": false}""";

    /** An inventory of the largest size is longer as JSON: line ends, quotes and tabs take two bytes there. */
    private static final long LARGEST_BODY = 2L * YamlReader.LARGEST_BYTES + (64 << 10);

    /** The kind of a step that only tells of something. */
    private static final String DRIFT = "drift";

    /** Each waits for the journal. More would only queue there, ahead of the decisions of running clusters, until they time out. */
    private static final int COMMANDS_AT_ONCE = 16;

    /** After this, a part of an inventory takes no further cluster. With the timeout of the last command it is within that of a request. */
    private static final Duration PART = Duration.ofSeconds(30);

    /** Each waits for a primary, for up to 5 s. */
    private static final int DRIFT_CHECKS_AT_ONCE = 128;

    private final ClusterGateway gateway;
    private final DeclaredSecrets secrets;
    private final Journal journal;
    private final Placements placements;
    private final EtcdChoice etcd;
    private final Optional<EtcdChanges> etcdChanges;
    private final HandoverPlanner planner;
    private final InstantSource clock;
    private final Optional<RepositoryProbes> repositories;

    public ApplyResource(HttpPorts ports, Journal journal, DeclaredSecrets secrets, Placements placements) {
        this.gateway = ports.gateway();
        this.secrets = secrets;
        this.journal = journal;
        this.placements = placements;
        this.etcd = ports.etcd();
        this.etcdChanges = ports.etcdChanges();
        this.planner = ports.handovers();
        this.clock = ports.clock();
        this.repositories = ports.repositories().map(hosts -> new RepositoryProbes(hosts, ports.clock()));
    }

    public List<Route> routes() {
        return List.of(new Route(HttpMethods.POST, "/v1/apply", LARGEST_BODY, this::apply)
                .checkingScope()
                .as(Contract.of("Create or update clusters from an inventory.")
                        .taking(MOVE_ETCD)
                        .reading(ApplyRequest.class, EXAMPLE, "At most 8 MiB of UTF-8.")
                        .returning(Reply.json(200, ApplyBody.class, "Dry run, or nothing to change."))
                        .returning(Reply.json(202, ApplyBody.class, "The changes are in progress."))));
    }

    private CompletionStage<HttpResponse> apply(Call call) {
        var request = Bodies.read(call.allowing(), ApplyRequest.class);
        var dryRun = request.dryRun().orElse(false);
        var moveEtcd = call.flag(MOVE_ETCD);
        var by = call.attribution();
        var until = request.after().map(_ -> clock.instant().plus(PART)).orElse(Instant.MAX);
        var after = request.after().orElse("");
        return gateway.allWithRemoved()
                .thenCompose(views -> journal.async(() ->
                        read(request, placements.lookup(call.caller(), views).creating())))
                .thenCompose(inventory -> placements.ofClusters(
                        call.caller(),
                        inventory.clusters().values(),
                        dryRun,
                        (views, conflicts) -> drifts(inventory, views, after)
                                .thenCompose(drifts -> withDefaults(inventory, views, after)
                                        .thenCompose(whole ->
                                                journal.async(() -> draft(whole, views, drifts, conflicts, moveEtcd))))
                                .thenCompose(draft -> after.isEmpty()
                                        ? tryRepositories(draft, inventory, views, dryRun)
                                        : CompletableFuture.completedStage(draft))
                                .thenCompose(draft -> dryRun
                                        ? CompletableFuture.completedStage(
                                                draft.body(true, new TreeMap<>(), Optional.empty()))
                                        : carryOut(draft, by, after, until))))
                .thenApply(body -> Answers.json(isUnderWay(body) ? 202 : 200, body));
    }

    private static boolean isUnderWay(ApplyBody body) {
        return !body.dryRun() && body.changes();
    }

    /** One at a time, because the limits bound the memory and the time of one reading. */
    public static synchronized Inventory read(ApplyRequest request, HostLookup lookup) {
        return switch (InventoryParser.parse(
                Shown.of(request.file()),
                request.text(),
                request.files().orElseGet(TreeMap::new),
                SecretSource.of(request.secrets().orElseGet(TreeMap::new)),
                lookup)) {
            case InventoryReading.Accepted accepted ->
                request.strict().orElse(false) ? withoutUnknownKeys(accepted.inventory()) : accepted.inventory();
            case InventoryReading.Refused refused -> throw refused(refused.errors());
        };
    }

    private static Inventory withoutUnknownKeys(Inventory inventory) {
        var errors = inventory.notices().stream()
                .filter(notice -> notice.kind() == InventoryNotice.Kind.UNKNOWN)
                .map(notice -> new InventoryError(
                        inventory.file(),
                        notice.path(),
                        notice.line(),
                        "",
                        "unknown key, refused in strict mode"
                                + notice.suggestion()
                                        .map("; did you mean %s?"::formatted)
                                        .orElse("")))
                .toList();
        if (!errors.isEmpty()) {
            throw refused(errors);
        }
        return inventory;
    }

    /**
     * What somebody has changed by hand on the leaders of clusters that are declared and there, and what would be dropped. A later part of an
     * inventory asks only the clusters that it drops something in.
     */
    private CompletionStage<SortedMap<ClusterName, DriftReport>> drifts(
            Inventory inventory, List<ClusterView> views, String after) {
        var drops = new TreeMap<ClusterName, List<CatalogObject>>();
        views.stream()
                .map(ClusterView::state)
                .filter(state ->
                        state.lifecycle() == Lifecycle.MANAGED && state.leader().isPresent())
                .forEach(state -> inventory
                        .cluster(state.name())
                        .map(declared -> CatalogDecisions.wantedDrops(
                                state, declared.spec().settings()))
                        .filter(wanted -> after.isEmpty() || !wanted.isEmpty())
                        .ifPresent(wanted -> drops.put(state.name(), wanted)));
        var names = List.copyOf(drops.keySet());
        return Bounded.map(
                        names, DRIFT_CHECKS_AT_ONCE, name -> gateway.drift(name, drops.getOrDefault(name, List.of())))
                .thenApply(reports -> {
                    var drifts = new TreeMap<ClusterName, DriftReport>();
                    for (var i = 0; i < names.size(); i++) {
                        drifts.put(names.get(i), reports.get(i));
                    }
                    return drifts;
                });
    }

    /** With wrong credentials the primary would lose its lease. */
    private void checkEtcd(String file, DeclaredCluster declared, ClusterState state) {
        try {
            secrets.changedEtcd(declared, state).ifPresent(access -> planner.checkEtcd(declared.spec(), access));
        } catch (HandoverFailure failure) {
            throw refused(List.of(new InventoryError(
                    file,
                    state.name() + ".pg_etcd_external",
                    0,
                    "",
                    "with the declared credentials, " + failure.getMessage())));
        }
    }

    private CompletionStage<Inventory> withDefaults(Inventory declared, List<ClusterView> views, String after) {
        var current = states(views);
        var conditions = new TreeMap<ClusterName, List<String>>();
        views.forEach(view -> view.live()
                .flatMap(LiveInputs::conditions)
                .ifPresent(all -> conditions.put(view.state().name(), all)));
        return repositories
                .map(probes -> probes.expiringByDefault(declared, current, after))
                .orElseGet(() -> CompletableFuture.completedStage(Set.of()))
                .thenCompose(wouldExpire -> journal.async(
                        () -> AccessNotices.decided(declared.withDefaults(current, wouldExpire), current, conditions)));
    }

    private static SortedMap<ClusterName, ClusterState> states(List<ClusterView> views) {
        var states = new TreeMap<ClusterName, ClusterState>();
        views.forEach(view -> states.put(view.state().name(), view.state()));
        return states;
    }

    private ApplyPlan withAwaitedSessions(ApplyPlan plan, List<ClusterView> views) {
        var steps = new ArrayList<PlanStep>();
        for (var step : plan.steps()) {
            steps.add(step);
            if (step instanceof PlanStep.Restart restart) {
                var view = views.stream()
                        .filter(one -> one.state().name().equals(step.cluster()))
                        .findFirst()
                        .orElseThrow();
                var context = DecisionContext.of(view, clock.instant());
                restart.instances()
                        .forEach(id -> DrainWarnings.beforeStopOf(context, id)
                                .ifPresent(
                                        warning -> steps.add(new PlanStep.Drift(id, "before its restart " + warning))));
            }
        }
        return new ApplyPlan(steps);
    }

    private Draft draft(
            Inventory inventory,
            List<ClusterView> views,
            SortedMap<ClusterName, DriftReport> drifts,
            List<Placements.Conflict> conflicts,
            boolean moveEtcd) {
        var current = states(views);
        var parameters = new TreeMap<InstanceId, ParameterReport>();
        views.forEach(view -> parameters.putAll(view.parameters()));
        return switch (ApplyPlan.of(inventory, current, parameters, clock.instant())) {
            case ApplyPlan.Outcome.Contradicted contradicted -> throw refused(contradicted.errors());
            case ApplyPlan.Outcome.Planned planned -> {
                refuseAny(conflicts, inventory.file());
                inventory
                        .clusters()
                        .forEach((name, cluster) -> checkEtcd(
                                inventory.file(), cluster, current.getOrDefault(name, ClusterState.unknown(name))));
                var findings = etcdChanges.map(changes -> changes.check(inventory, current.values(), moveEtcd));
                var etcdPlan = new EtcdPlan(etcdChanges, findings.orElse(List.of())).orRefuse(inventory.file());
                var unheeded = new TreeMap<ClusterName, List<String>>();
                var changed = new TreeMap<ClusterName, List<String>>();
                current.forEach((name, state) -> inventory.cluster(name).ifPresent(cluster -> {
                    unheeded.put(name, secrets.unheeded(cluster, state));
                    changed.put(name, secrets.changed(cluster, state));
                }));
                yield new Draft(
                        inventory,
                        withAwaitedSessions(AccessNotices.withSteps(planned.plan(), inventory, current), views),
                        destructions(planned.plan(), inventory, current, drifts),
                        changed,
                        unheeded,
                        drifts,
                        owners(inventory, current.values()),
                        Stream.concat(withoutEtcd(inventory).stream(), untestedVersions(inventory, parameters))
                                .toList(),
                        etcdPlan,
                        new TreeMap<>());
            }
        };
    }

    private static SortedMap<ClusterName, List<Destruction>> destructions(
            ApplyPlan plan,
            Inventory inventory,
            SortedMap<ClusterName, ClusterState> current,
            SortedMap<ClusterName, DriftReport> drifts) {
        var all = new TreeMap<>(ApplyDestructions.of(plan, inventory, current));
        drifts.forEach((name, drift) -> all.merge(
                name,
                CatalogPlans.ofApply(
                        current.getOrDefault(name, ClusterState.unknown(name)),
                        inventory.cluster(name).orElseThrow().spec().settings(),
                        drift),
                (others, catalog) ->
                        Stream.concat(catalog.stream(), others.stream()).toList()));
        return all;
    }

    /** Only those that the file declares: a cluster is built with the default repository also where pgBackRest is missing. */
    private CompletionStage<Draft> tryRepositories(
            Draft draft, Inventory declared, List<ClusterView> views, boolean dryRun) {
        if (repositories.isEmpty()) {
            return CompletableFuture.completedStage(draft);
        }
        var managed = new TreeMap<ClusterName, ClusterState>();
        views.stream()
                .map(ClusterView::state)
                .filter(state -> state.lifecycle() == Lifecycle.MANAGED)
                .forEach(state -> managed.put(state.name(), state));
        var checks = new ArrayList<RepositoryCheck>();
        declared.clusters().forEach((name, cluster) -> {
            var owners = draft.passwords().getOrDefault(name, List.of());
            var newSecrets = Stream.of(1, 2)
                    .filter(number -> owners.contains(DeclaredSecrets.REPOSITORIES.get(number - 1)))
                    .toList();
            RepositoryProbes.backups(cluster)
                    .flatMap(_ -> draft.inventory().cluster(name))
                    .flatMap(RepositoryProbes::backups)
                    .ifPresent(backups -> checks.add(new RepositoryCheck(
                            cluster.spec(),
                            backups,
                            cluster.backupSecrets(),
                            Optional.ofNullable(managed.get(name)),
                            newSecrets)));
        });
        return repositories.get().run(declared.file(), checks, !dryRun).thenApply(verdicts -> {
            var errors = verdicts.values().stream()
                    .flatMap(verdict -> verdict.errors().stream())
                    .toList();
            if (!errors.isEmpty()) {
                throw refused(errors);
            }
            return draft.with(verdicts);
        });
    }

    /** Nobody can lead without one, so a forgotten group shall not first show as a cluster that is never built. */
    private Optional<ApplyBody.Notice> withoutEtcd(Inventory inventory) {
        return inventory.clusters().values().stream()
                .map(declared -> declared.spec().settings())
                .filter(settings -> etcd.isAssumed(settings.etcdEndpoints()))
                .findFirst()
                .map(
                        _ -> new ApplyBody.Notice(
                                "adjusted",
                                "all.children",
                                0,
                                "the inventory has no group etcd and matriarch.etcd.endpoints is not set; assuming etcd runs on each database host, port 2379"));
    }

    /** Which cluster each node belongs to. */
    private static SortedMap<NodeAddress, ClusterName> owners(Inventory inventory, Collection<ClusterState> current) {
        var owners = new TreeMap<NodeAddress, ClusterName>();
        current.forEach(state ->
                state.instances().values().forEach(it -> owners.put(it.spec().address(), state.name())));
        inventory
                .clusters()
                .forEach((name, declared) ->
                        declared.spec().instances().forEach(instance -> owners.put(instance.address(), name)));
        return owners;
    }

    public static void refuseAny(List<Placements.Conflict> conflicts, String file) {
        if (!conflicts.isEmpty()) {
            throw refused(conflicts.stream().map(conflict -> conflict.in(file)).toList());
        }
    }

    public static Rejection refused(List<InventoryError> errors) {
        return new Rejection(
                Fault.INVALID_INVENTORY,
                errors.size() == 1
                        ? "the inventory has 1 error; nothing was changed"
                        : "the inventory has %d errors; nothing was changed".formatted(errors.size()),
                errors.stream().map(ApplyResource::violation).toList());
    }

    private static Violation violation(InventoryError error) {
        return new Violation(
                Optional.of(error.file()),
                error.line() == 0 ? Optional.empty() : Optional.of(error.line()),
                error.path(),
                Optional.of(error.value()).filter(value -> !value.isEmpty()),
                error.rule());
    }

    private CompletionStage<ApplyBody> carryOut(Draft draft, Attribution by, String after, Instant until) {
        var clusters = new TreeMap<>(draft.inventory().clusters());
        clusters.keySet().removeIf(name -> name.value().compareTo(after) <= 0);
        var commands = new ApplyCommands(
                clusters, draft.owners(), draft.drifts(), secrets, gateway, by, draft.etcd(), journal);
        return Bounded.map(
                        List.copyOf(clusters.values()),
                        COMMANDS_AT_ONCE,
                        () -> clock.instant().isBefore(until),
                        declared -> commands.send(declared)
                                .thenApply(answer -> new Told(declared.spec().name(), answer)))
                .thenApply(told -> draft.body(
                        false,
                        answers(told, by),
                        told.size() < clusters.size()
                                ? Optional.of(told.getLast().cluster().value())
                                : Optional.empty()));
    }

    /** All have accepted, or a problem that names those that have not. */
    private static SortedMap<ClusterName, AnswerBody> answers(List<Told> told, Attribution by) {
        var answers = new TreeMap<ClusterName, AnswerBody>();
        var refusals = new ArrayList<Violation>();
        for (var one : told) {
            switch (one.answer()) {
                case CommandAnswer.Accepted accepted -> answers.put(one.cluster(), AnswerBody.of(accepted, by));
                case CommandAnswer.Refused refused ->
                    refusals.add(Violation.of(
                            one.cluster().value(), refused.refusal().sentence()));
            }
        }
        if (!refusals.isEmpty()) {
            var others = answers.keySet().stream().map(ClusterName::value).collect(Collectors.joining(", "));
            throw new Rejection(
                    Fault.APPLY_REFUSED,
                    others.isEmpty()
                            ? "the inventory was not applied to any cluster"
                            : "the inventory was applied only to: " + others,
                    refusals);
        }
        return answers;
    }

    private record Told(ClusterName cluster, CommandAnswer answer) {}

    private static Stream<ApplyBody.Notice> untestedVersions(
            Inventory inventory, Map<InstanceId, ParameterReport> reported) {
        var installed = new TreeMap<ClusterName, Integer>();
        reported.forEach((id, report) -> report.installed()
                .ifPresent(version -> installed.merge(id.cluster(), version.number() / 10_000, Math::max)));
        return inventory.clusters().entrySet().stream()
                .flatMap(cluster -> cluster
                        .getValue()
                        .spec()
                        .settings()
                        .majorVersion()
                        .or(() -> Optional.ofNullable(installed.get(cluster.getKey())))
                        .flatMap(TestedVersions::warningOfPostgres)
                        .map(what -> new ApplyBody.Notice(
                                "adjusted", cluster.getKey() + ".pg_version", 0, cluster.getKey() + ": " + what))
                        .stream());
    }

    /**
     * What is about to be done.
     *
     * @param planned what {@code plan} destroys
     * @param passwords of clusters that are there, whose password is another now
     * @param unheeded whose declared password is another than the cluster was built with
     * @param drifts what somebody has changed by hand
     * @param owners which cluster each node belongs to
     * @param warnings that no etcd is declared, or a PostgreSQL is newer than tested
     */
    private record Draft(
            Inventory inventory,
            ApplyPlan plan,
            SortedMap<ClusterName, List<Destruction>> planned,
            SortedMap<ClusterName, List<String>> passwords,
            SortedMap<ClusterName, List<String>> unheeded,
            SortedMap<ClusterName, DriftReport> drifts,
            SortedMap<NodeAddress, ClusterName> owners,
            List<ApplyBody.Notice> warnings,
            EtcdPlan etcd,
            SortedMap<ClusterName, RepositoryCheck.Verdict> repositories) {

        Draft with(SortedMap<ClusterName, RepositoryCheck.Verdict> verdicts) {
            return new Draft(inventory, plan, planned, passwords, unheeded, drifts, owners, warnings, etcd, verdicts);
        }

        private List<ApplyBody.Notice> notices() {
            var notices = new ArrayList<>(warnings);
            notices.addAll(etcd.notices());
            inventory.notices().forEach(notice -> notices.add(ApplyBody.Notice.of(notice)));
            repositories.forEach((cluster, verdict) -> verdict.notices()
                    .forEach(what -> notices.add(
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
                            .toList()));
        }

        /** Everything that this apply deletes, overwrites or gives up in that cluster. */
        private List<Destruction> destroys(ClusterName cluster) {
            var all = new ArrayList<>(planned.getOrDefault(cluster, List.of()));
            passwords
                    .getOrDefault(cluster, List.of())
                    .forEach(owner ->
                            all.add(new Destruction(Destruction.Kind.PASSWORD, "the present password of " + owner)));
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
            var steps = new ArrayList<>(
                    plan.steps().stream().map(ApplyBody.Step::of).toList());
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
            unheeded.forEach((cluster, roles) -> roles.forEach(role -> add(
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
            steps.removeIf(step ->
                    step.cluster().equals(cluster.value()) && step.kind().equals("unchanged"));
            steps.add(
                    new ApplyBody.Step(cluster.value(), kind, !kind.equals(DRIFT), "%s: %s".formatted(cluster, what)));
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
}
