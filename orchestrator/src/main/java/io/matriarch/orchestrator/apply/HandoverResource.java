package io.matriarch.orchestrator.apply;

import akka.http.javadsl.model.HttpMethods;
import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterDecider;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Decision;
import io.matriarch.core.decision.DecisionContext;
import io.matriarch.core.decision.Plan;
import io.matriarch.core.observation.Observations;
import io.matriarch.core.plan.Planner;
import io.matriarch.etcd.admin.ClusterLogin;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.handover.HandoverFailure;
import io.matriarch.orchestrator.handover.HandoverPlanner;
import io.matriarch.orchestrator.inventory.ApplyPlan;
import io.matriarch.orchestrator.inventory.Inventory;
import io.matriarch.orchestrator.inventory.TlsDefaults;
import io.matriarch.orchestrator.operation.Placements;
import io.matriarch.orchestrator.request.ApplyRequest;
import io.matriarch.orchestrator.request.ReleaseRequest;
import io.matriarch.orchestrator.request.SurveyRequest;
import io.matriarch.orchestrator.risk.AccessNotices;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.variable.Declarations;
import io.matriarch.orchestrator.variable.DeclaredCluster;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.HandoverBody;
import io.matriarch.orchestrator.wire.Problem.Violation;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.orchestrator.wire.SurveyBody;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.event.LifecycleEvents.ClusterRegistered;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.site.SiteRecord;
import io.matriarch.protocol.site.SiteRole;
import io.matriarch.protocol.spec.ClusterSettings;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.wal.Destruction;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Adoption and release. The hosts are examined first, so that a refusal has changed nothing. */
public final class HandoverResource {

    private static final String EXAMPLE = """
            {"file": "pg-old.yml",
             "text": "all: { children: { pg-old: { hosts: { 10.0.1.1: { pg_seq: 1, pg_role: primary } }, vars: { pg_cluster: pg-old } } } }",
             "dryRun": false}""";

    private static final Fault REFUSED = new Fault(409, "handover-refused", "The hosts are not ready for the handover");
    private static final long LARGEST_INVENTORY = 1L << 20;
    private static final int MAX_HOSTS = 64;

    private final ClusterGateway gateway;
    private final DeclaredSecrets secrets;
    private final Placements placements;
    private final HandoverPlanner planner;
    private final InstantSource clock;
    private final AsyncJournal journal;

    public HandoverResource(ApplyPorts ports, AsyncJournal journal, DeclaredSecrets secrets, Placements placements) {
        this.gateway = ports.gateway();
        this.secrets = secrets;
        this.placements = placements;
        this.planner = ports.handovers();
        this.clock = ports.clock();
        this.journal = journal;
    }

    public List<Route> routes() {
        return List.of(
                Route.post("/v1/adopt/inventory", this::describe)
                        .withContract(Contract.of(
                                        "Examine running servers over SSH and return an inventory for them. Changes nothing.")
                                .reading(
                                        SurveyRequest.class,
                                        "{\"hosts\":[\"10.0.1.1\",\"10.0.1.2\"],\"name\":\"pg-old\"}")
                                .returning(SurveyBody.class, "The inventory.")),
                new Route(HttpMethods.POST, "/v1/adopt", LARGEST_INVENTORY, this::adopt)
                        .withContract(Contract.of(
                                        "Take over the one cluster of an inventory that is not managed yet, in place.")
                                .planned()
                                .reading(ApplyRequest.class, EXAMPLE)
                                .returning(Reply.json(200, HandoverBody.class, "Dry run."))
                                .returning(Reply.json(202, HandoverBody.class, Contract.IN_PROGRESS))),
                Route.post("/v1/clusters/{name}/release", this::release)
                        .withContract(Contract.of(
                                        "Stop managing a cluster and leave PostgreSQL running, or hand it back to Patroni.")
                                .planned()
                                .reading(ReleaseRequest.class, "{\"toPatroni\":true}")
                                .returning(Reply.json(200, HandoverBody.class, "Dry run."))
                                .returning(Reply.json(202, HandoverBody.class, Contract.IN_PROGRESS))));
    }

    private CompletionStage<HttpResponse> describe(Call call) {
        var request = Bodies.read(call.checkParameters(), SurveyRequest.class);
        return placements
                .resolved(
                        "/hosts", request.hosts().stream().map(String::valueOf).toList())
                .thenApply(hosts -> servers(request, hosts))
                .thenCompose(servers -> examined(() -> planner.describe(servers)))
                .thenApply(found ->
                        Responses.json(200, new SurveyBody(found.cluster().value(), found.inventory(), found.notes())));
    }

    private static HandoverPlanner.Servers servers(SurveyRequest request, List<String> hosts) {
        var addresses = hosts.stream()
                .distinct()
                .map(host -> Bodies.checked("/hosts", host, NodeAddress::new))
                .toList();
        if (addresses.isEmpty()
                || addresses.size() > MAX_HOSTS
                || !addresses.stream().allMatch(NodeAddress::isOfOneMachine)) {
            throw Bodies.invalid("/hosts", "expected 1 to %d unicast addresses".formatted(MAX_HOSTS));
        }
        int port = request.port().orElse(ClusterSettings.defaults().port());
        if (port < 1 || port > 65_535) {
            throw Bodies.invalid("/port", "expected a port from 1 to 65535");
        }
        return new HandoverPlanner.Servers(
                addresses, port, request.name().map(name -> Bodies.checked("/name", name, ClusterName::new)));
    }

    private CompletionStage<HttpResponse> adopt(Call call) {
        var request = Bodies.read(call.checkParameters(), ApplyRequest.class);
        var _ = call.attribution();
        var dryRun = request.dryRun().orElse(false) || call.isDryRun();
        return gateway.allWithRemoved()
                .thenCompose(views -> journal.async(() -> unmanaged(
                        InventoryRequests.read(
                                request, placements.lookup(call.caller(), views).adopting()),
                        views)))
                .thenCompose(declared ->
                        placements.ofClusters(call.caller(), List.of(declared), dryRun, (_, conflicts) -> {
                            InventoryRequests.refuseAny(conflicts, SafeText.of(request.file()));
                            return examined(() -> planner.adoption(declared.spec(), declared.ownPasswords()))
                                    .thenCompose(plan -> adopt(declared, plan, dryRun, call));
                        }));
    }

    private CompletionStage<HttpResponse> adopt(
            DeclaredCluster declared, HandoverPlanner.Adoption plan, boolean dryRun, Call call) {
        var name = declared.spec().name();
        if (ClusterLogin.of(name, declared.spec().settings()).isPresent()) {
            throw new Rejection(
                    REFUSED, "adopt %s without pg_etcd_login, and apply that key afterwards".formatted(name));
        }
        var context = DecisionContext.preview(
                ClusterState.unknown(name), Observations.none(clock.instant()), clock.instant());
        var body = body(
                plan(context, new ClusterCommand.Adopt(declared.spec(), plan.fromPatroni()), true),
                plan.members(),
                plan.notes(),
                plan.droppedSlots().stream()
                        .map(slot -> slot(slot + " of a member, which gets a new one"))
                        .toList());
        if (dryRun) {
            return CompletableFuture.completedStage(Responses.json(200, body));
        }
        return respond(
                secrets.propose(
                        new DeclaredSecrets.Sources(declared, Optional.empty(), plan.passwords()),
                        spec -> call.send(gateway, name, new ClusterCommand.Adopt(spec, plan.fromPatroni()))),
                body,
                call.attribution());
    }

    /** The one cluster of the inventory that is not managed yet. Unlike a new one, it gets neither TLS nor backups by default. */
    private DeclaredCluster unmanaged(Inventory declared, List<ClusterView> views) {
        var current = new TreeMap<ClusterName, ClusterState>();
        views.forEach(view -> current.put(view.state().name(), view.state()));
        current.values().removeIf(state -> !Declarations.exists(state));
        var names = declared.clusters().keySet().stream()
                .filter(name -> !current.containsKey(name))
                .toList();
        if (names.size() != 1) {
            throw new Rejection(
                    REFUSED,
                    names.isEmpty()
                            ? "every cluster in %s is already managed or being adopted; see matriarch events"
                                    .formatted(declared.file())
                            : "%s declares more than one cluster that is not managed, %s; adopt one at a time"
                                    .formatted(declared.file(), names));
        }
        var name = names.getFirst();
        var clusters = new TreeMap<>(declared.clusters());
        clusters.keySet().retainAll(names);
        var alone = new Inventory(declared.file(), clusters, declared.etcdEndpoints(), List.of());
        if (ApplyPlan.of(alone, current, new TreeMap<>(), clock.instant())
                instanceof ApplyPlan.Outcome.Contradicted contradicted) {
            // The passwords for an upstream are on the hosts.
            var errors = contradicted.errors().stream()
                    .filter(error -> !error.path().equals(name + ".pg_upstream"))
                    .toList();
            if (!errors.isEmpty()) {
                throw InventoryRequests.refused(errors);
            }
        }
        current.put(
                name,
                ClusterState.unknown(name)
                        .evolve(new ClusterRegistered(name, ClusterSettings.defaults(), clock.instant())));
        return AccessNotices.inForce(
                TlsDefaults.decided(alone, current).cluster(name).orElseThrow());
    }

    private CompletionStage<HttpResponse> release(Call call) {
        var name = call.cluster();
        var request = Bodies.read(call.checkParameters(), ReleaseRequest.class);
        var command = new ClusterCommand.Release(request.toPatroni().orElse(false));
        var by = call.attribution();
        return gateway.view(name).thenCompose(view -> {
            var state = view.orElseThrow(() -> AsyncJournal.noSuchCluster(name)).state();
            var dryRun = request.dryRun().orElse(false) || call.isDryRun();
            if (SiteRecord.of(state.settings()).role() == SiteRole.FENCED && command.toPatroni()) {
                throw Rejection.of(new Refusal.NotReady(
                        name,
                        "it is fenced, and Patroni could discard the WAL that the other site lacks; run `matriarch site rejoin %s` first"
                                .formatted(name)));
            }
            var ofSite = SitePair.of(state.settings())
                    .map(pair ->
                            "The pair with %s ends: nothing switches or fences this cluster any more. Drop the replication slot %s wherever it remains."
                                    .formatted(pair.peer(), SitePair.SLOT));
            var context = view.orElseThrow().context(clock.instant());
            var plan = plan(context, command, dryRun);
            return examined(() -> planner.release(state, command.toPatroni())).thenCompose(notes -> {
                var body = body(
                        plan,
                        members(state),
                        Stream.concat(notes.stream(), ofSite.stream()).toList(),
                        droppedAtRelease(context, command.toPatroni()));
                return dryRun
                        ? CompletableFuture.completedStage(Responses.json(200, body))
                        : respond(call.send(gateway, name, command), body, by);
            });
        });
    }

    private static List<Destruction> droppedAtRelease(DecisionContext context, boolean toPatroni) {
        var state = context.state();
        var copies = state.leader().filter(_ -> state.instances().size() > 1).stream()
                .flatMap(leader -> context.observed().node(leader.instance()).postgres().stream())
                .flatMap(server -> server.userSlots().ready().stream())
                .map(name -> slot(name + " on the standbys, unless Patroni keeps it; the primary's stays"));
        var replaced = context.members(_ -> toPatroni).stream()
                .map(id -> slot(id.slotName() + " of a member, unless Patroni uses that name too"));
        return Stream.concat(copies, replaced).toList();
    }

    private static Destruction slot(String which) {
        return new Destruction(Destruction.Kind.SLOT, "replication slot " + which);
    }

    /** Outside a dry run a refusal is left to the cluster, which records it. */
    private static Plan plan(DecisionContext context, ClusterCommand command, boolean dryRun) {
        return switch (ClusterDecider.decideUnobserved(context.state(), command, context.now(), context.ids())) {
            case Decision.Refused(var refusal) when dryRun -> throw Rejection.of(refusal);
            case Decision.Refused _ -> Planner.of(ClusterDecider.RULES, context, command, List.of());
            case Decision.Accepted accepted -> Planner.of(ClusterDecider.RULES, context, command, accepted.events());
        };
    }

    private static List<String> members(ClusterState state) {
        return state.instances().values().stream()
                .map(instance -> "%s: %s on %s"
                        .formatted(
                                instance.id(),
                                state.isLedBy(instance.id()) ? "primary" : "standby",
                                instance.spec().address()))
                .toList();
    }

    private static HandoverBody body(Plan plan, List<String> members, List<String> notes, List<Destruction> destroys) {
        return new HandoverBody(
                plan.cluster().value(),
                true,
                members,
                plan.steps(),
                notes,
                Optional.empty(),
                Optional.of(DestructionBody.of(plan.cluster(), destroys)),
                PlanBody.all(Stream.of(plan.with(List.of(), destroys, List.of()))));
    }

    private static CompletionStage<HttpResponse> respond(
            CompletionStage<CommandAnswer> decision, HandoverBody plan, Attribution by) {
        return decision.thenApply(answer -> switch (answer) {
            case CommandAnswer.Refused refused -> throw Rejection.of(refused.refusal());
            case CommandAnswer.Accepted accepted ->
                Responses.json(
                        202,
                        plan.with()
                                .dryRun(false)
                                .answer(Optional.of(AnswerBody.of(accepted, by)))
                                .build());
        });
    }

    private <T> CompletionStage<T> examined(Supplier<T> examination) {
        return journal.async(() -> {
            try {
                return examination.get();
            } catch (HandoverFailure failure) {
                throw new Rejection(
                        REFUSED,
                        "refused; nothing was changed",
                        failure.reasons().stream()
                                .map(reason -> Violation.of("", reason))
                                .toList());
            }
        });
    }
}
