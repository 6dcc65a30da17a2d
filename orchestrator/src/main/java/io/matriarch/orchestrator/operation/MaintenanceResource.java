package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.request.DueTimes;
import io.matriarch.orchestrator.request.MinorUpgradeRequest;
import io.matriarch.orchestrator.request.RestartRequest;
import io.matriarch.orchestrator.request.ScheduledSwitchoverRequest;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.SafeText;
import io.matriarch.orchestrator.wire.ScheduleBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.rollout.Maintenance;
import io.matriarch.protocol.rollout.RestartScope;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Rolling restarts, minor upgrades and scheduled operations. */
public final class MaintenanceResource {

    private static final Parameter SCHEDULE = Parameter.path("id", String.class, "Id of the scheduled operation.");

    private static final String CLUSTER = "/v1/clusters/{name}";

    private final ClusterGateway gateway;
    private final InstantSource clock;

    public MaintenanceResource(ClusterGateway gateway, InstantSource clock) {
        this.gateway = gateway;
        this.clock = clock;
    }

    public List<Route> routes() {
        var commands = new CommandResource(gateway);
        var changes = Stream.of(
                Route.post(CLUSTER + "/restart", commands.execute(this::restart))
                        .withContract(Contract.command("Restart one instance or all in turn, now or at a given time.")
                                .taking(Parameters.NO_TERMINATE)
                                .reading(RestartRequest.class, "{\"rolling\":true,\"pending\":true}")),
                Route.post(
                                CLUSTER + "/restart/abort",
                                commands.execute(
                                        call -> CommandResource.withoutBody(call, new ClusterCommand.AbortRestart())))
                        .withContract(
                                Contract.command("End a rolling restart or a minor upgrade after its current step.")),
                Route.post(CLUSTER + "/minor-upgrade", commands.execute(this::upgrade))
                        .withContract(Contract.command(
                                        "Restart in turn the instances that run an older version than is installed.")
                                .taking(Parameters.NO_TERMINATE)
                                .reading(MinorUpgradeRequest.class, "{}")),
                Route.post(CLUSTER + "/schedules/switchover", commands.execute(this::switchover))
                        .withContract(Contract.command("Schedule a switchover.")
                                .taking(Parameters.NO_TERMINATE)
                                .reading(
                                        ScheduledSwitchoverRequest.class,
                                        "{\"at\":\"2027-01-31T02:00Z\",\"candidate\":\"pg-test-2\"}")),
                Route.delete(CLUSTER + "/schedules/{id}", commands.execute(MaintenanceResource::cancel))
                        .withContract(Contract.command("Cancel a scheduled operation.")
                                .taking(SCHEDULE)));
        return Stream.concat(
                        changes.map(route -> route.requiring(ApiRole.OPERATOR)),
                        Stream.of(
                                Route.get(CLUSTER + "/schedules", this::ofCluster)
                                        .withContract(Contract.of("List the scheduled operations of a cluster.")
                                                .returning(Reply.list(
                                                        ScheduleBody.class,
                                                        "The scheduled operations, the earliest first."))),
                                Route.get("/v1/schedules", this::ofAll)
                                        .checkingScope()
                                        .withContract(Contract.of("List the scheduled operations of all clusters.")
                                                .returning(Reply.list(
                                                        ScheduleBody.class,
                                                        "The scheduled operations, the earliest first.")))))
                .toList();
    }

    private ClusterCommand restart(Call call) {
        var body = Bodies.read(call.checkParameters(), RestartRequest.class);
        if (body.instance().isPresent() == body.rolling().orElse(false)) {
            throw Bodies.invalid("", "expected either an instance or rolling: true");
        }
        var pending = body.pending().orElse(false);
        var what = body.instance()
                .<Maintenance>map(
                        name -> Maintenance.Restart.of(Bodies.checked("/instance", name, InstanceId::parse), pending))
                .orElseGet(() -> new Maintenance.RollingRestart(pending ? RestartScope.PENDING : RestartScope.ALL));
        return new ClusterCommand.Maintain(
                what, body.at().map(this::due), body.dryRun().orElse(false));
    }

    private ClusterCommand upgrade(Call call) {
        var body = Bodies.read(call.checkParameters(), MinorUpgradeRequest.class);
        return new ClusterCommand.Maintain(
                new Maintenance.RollingRestart(RestartScope.OUTDATED),
                body.at().map(this::due),
                body.dryRun().orElse(false));
    }

    private ClusterCommand switchover(Call call) {
        var body = Bodies.read(call.checkParameters(), ScheduledSwitchoverRequest.class);
        var candidate = body.candidate().map(name -> Bodies.checked("/candidate", name, InstanceId::parse));
        return new ClusterCommand.Maintain(
                new Maintenance.Switchover(Optional.empty(), candidate),
                Optional.of(due(body.at())),
                body.dryRun().orElse(false));
    }

    private Instant due(String text) {
        return DueTimes.parse(text, clock.instant()).orElseThrow(() -> Bodies.invalid("/at", DueTimes.RULE));
    }

    private static ClusterCommand cancel(Call call) {
        OperationId id;
        try {
            id = new OperationId(call.captures().getOrDefault("id", ""));
        } catch (IllegalArgumentException invalid) {
            throw new Rejection(Fault.INVALID_NAME, SafeText.of(String.valueOf(invalid.getMessage())));
        }
        return CommandResource.withoutBody(call, new ClusterCommand.CancelSchedule(id));
    }

    private CompletionStage<HttpResponse> ofCluster(Call call) {
        return call.checkParameters()
                .view(gateway)
                .thenApply(view -> Responses.json(200, ScheduleBody.of(view.state())));
    }

    private CompletionStage<HttpResponse> ofAll(Call call) {
        var caller = call.checkParameters().caller();
        return gateway.all()
                .thenApply(views -> Responses.json(
                        200,
                        views.stream()
                                .map(ClusterView::state)
                                .filter(state -> caller.mayAccess(state.name()))
                                .flatMap(state -> ScheduleBody.of(state).stream())
                                .sorted(Comparator.comparing(ScheduleBody::due))
                                .toList()));
    }
}
