package io.matriarch.orchestrator.operation;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Plan;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.explain.DestructionBody;
import io.matriarch.orchestrator.explain.PlanBody;
import io.matriarch.orchestrator.request.AddInstanceRequest;
import io.matriarch.orchestrator.request.BackupRequest;
import io.matriarch.orchestrator.request.FailoverRequest;
import io.matriarch.orchestrator.request.NoBody;
import io.matriarch.orchestrator.request.PauseRequest;
import io.matriarch.orchestrator.request.SwitchoverRequest;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.protocol.access.ApiRole;
import io.matriarch.protocol.access.Attribution;
import io.matriarch.protocol.backup.BackupType;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.host.HostRequest;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.NodeAddress;
import io.matriarch.protocol.spec.DeclaredRole;
import io.matriarch.protocol.spec.InstanceSpec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Commands for one cluster. An accepted command is in the journal, and later events report its outcome. */
public final class CommandResource {

    private final ClusterGateway gateway;

    public CommandResource(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    public List<Route> routes(Placements placements) {
        return List.of(
                operatorRoute("/v1/clusters/{name}/switchover", execute(CommandResource::switchover))
                        .withContract(
                                Contract.command("Switch the primary role to a replica. Requires a healthy primary.")
                                        .taking(Parameters.NO_TERMINATE)
                                        .reading(SwitchoverRequest.class, "{\"candidate\":\"pg-test-2\"}")),
                operatorRoute("/v1/clusters/{name}/failover", execute(CommandResource::failover))
                        .withContract(Contract.command("Promote a replica when the primary is unavailable.")
                                .reading(FailoverRequest.class, "{\"candidate\":\"pg-test-2\",\"force\":false}")),
                operatorRoute("/v1/clusters/{name}/pause", execute(CommandResource::pause))
                        .withContract(
                                Contract.command("Suspend automatic failover.").reading(PauseRequest.class, "{}")),
                operatorRoute(
                                "/v1/clusters/{name}/resume",
                                execute(call -> withoutBody(call, new ClusterCommand.Resume())))
                        .withContract(Contract.command("Resume automatic failover.")),
                operatorRoute("/v1/clusters/{name}/backups", execute(CommandResource::backup))
                        .withContract(Contract.command("Take a backup of the primary.")
                                .reading(BackupRequest.class, "{\"type\":\"full\"}")),
                Route.post("/v1/clusters/{name}/instances", call -> place(call, placements))
                        .withContract(Contract.command("Add an instance.")
                                .reading(
                                        AddInstanceRequest.class,
                                        "{\"seq\":3,\"address\":\"10.0.0.3\",\"role\":\"replica\"}")),
                operatorRoute(
                                "/v1/clusters/{name}/instances/{id}/restart",
                                execute(call -> withoutBody(call, new ClusterCommand.Restart(call.instance()))))
                        .withContract(Contract.command("Restart PostgreSQL on an instance, keeping its role.")
                                .taking(Parameters.NO_TERMINATE)),
                operatorRoute(
                                "/v1/clusters/{name}/instances/{id}/reinit",
                                execute(call -> withoutBody(call, new ClusterCommand.Reinit(call.instance()))))
                        .withContract(Contract.command("Reinitialize a replica from a new base backup of the primary.")
                                .taking(Parameters.FORCE)),
                Route.delete(
                                "/v1/clusters/{name}",
                                new AffectedClusters(gateway).withStandbys(execute(CommandResource::removeCluster)))
                        .withContract(Contract.command("Remove a cluster: stop PostgreSQL and the agents.")
                                .taking(Parameters.DELETE_DATA)),
                Route.delete("/v1/clusters/{name}/instances/{id}", execute(CommandResource::removeInstance))
                        .withContract(Contract.command("Remove an instance.")
                                .taking(Parameters.DELETE_DATA, Parameters.FORCE)));
    }

    private static Route operatorRoute(String template, Route.Handler handler) {
        return Route.post(template, handler).requiring(ApiRole.OPERATOR);
    }

    public Route.Handler execute(Function<Call, ClusterCommand> reading) {
        return execute(reading, UnaryOperator.identity());
    }

    /** @param completed adds to the plan what the cluster's actor cannot know */
    public Route.Handler execute(Function<Call, ClusterCommand> reading, UnaryOperator<Plan> completed) {
        return call -> {
            var cluster = call.cluster();
            var command = reading.apply(call);
            var by = call.attribution();
            return precondition(call, cluster)
                    .thenCompose(holds -> call.sendDraining(gateway, cluster, command))
                    .thenApply(answer ->
                            answer(cluster, completed(answer, Plan.empty(cluster, command.word()), completed), by));
        };
    }

    /** @param without the plan to complete if the answer has none */
    public static CommandAnswer completed(CommandAnswer answer, Plan without, UnaryOperator<Plan> completed) {
        if (!(answer instanceof CommandAnswer.Accepted accepted)) {
            return answer;
        }
        var plan = accepted.plan().orElse(without);
        var whole = completed.apply(plan);
        // The answer to a pause has a warning of its own, which has to stay.
        return whole.equals(plan)
                ? accepted
                : accepted.planned(whole, accepted.destroys().isPresent());
    }

    public CompletionStage<Void> precondition(Call call, ClusterName cluster) {
        return call.header(Parameters.IF_MATCH.name())
                .map(header -> ClusterResource.requireMatch(gateway, cluster, header))
                .orElseGet(() -> CompletableFuture.completedStage(null));
    }

    public static HttpResponse answer(ClusterName cluster, CommandAnswer answer, Attribution by) {
        return switch (answer) {
            case CommandAnswer.Accepted accepted -> {
                var body = AnswerBody.of(accepted, by)
                        .withPlans(PlanBody.all(accepted.plan().stream()))
                        .withDestroys(accepted.destroys().map(all -> DestructionBody.of(cluster, all)));
                yield Responses.json(accepted.operation().isPresent() ? 202 : 200, body);
            }
            case CommandAnswer.Refused refused -> throw Rejection.of(refused.refusal());
        };
    }

    public static ClusterCommand withoutBody(Call call, ClusterCommand command) {
        Bodies.read(call.checkParameters(), NoBody.class);
        return command;
    }

    private static ClusterCommand pause(Call call) {
        return new ClusterCommand.Pause(Bodies.read(call.checkParameters(), PauseRequest.class)
                .handsOff()
                .filter(on -> on));
    }

    private static ClusterCommand switchover(Call call) {
        var body = Bodies.read(call.checkParameters(), SwitchoverRequest.class);
        var candidate = candidate(body.candidate());
        return body.acceptDifferences().orElse(false)
                ? new ClusterCommand.Host(
                        candidate.orElseThrow(
                                () -> Bodies.invalid("/candidate", "acceptDifferences needs a candidate")),
                        new HostRequest.Promote(),
                        false)
                : new ClusterCommand.Switchover(candidate);
    }

    private static ClusterCommand failover(Call call) {
        var body = Bodies.read(call.checkParameters(), FailoverRequest.class);
        return new ClusterCommand.Failover(
                candidate(body.candidate()), body.force().orElse(false));
    }

    private static ClusterCommand backup(Call call) {
        var body = Bodies.read(call.checkParameters(), BackupRequest.class);
        return new ClusterCommand.Backup(
                body.type().map(CommandResource::backupType).orElse(BackupType.INCR));
    }

    private static BackupType backupType(String word) {
        return switch (word) {
            case "full" -> BackupType.FULL;
            case "diff" -> BackupType.DIFF;
            case "incr" -> BackupType.INCR;
            default -> throw Bodies.invalid("/type", "expected full, diff or incr");
        };
    }

    // The parameter is optional because it is a field of the body.
    private static Optional<InstanceId> candidate(
            @SuppressWarnings("OptionalUsedAsFieldOrParameterType") Optional<String> name) {
        return name.map(value -> Bodies.checked("/candidate", value, InstanceId::parse));
    }

    private CompletionStage<HttpResponse> place(Call call, Placements placements) {
        var body = Bodies.read(call.checkParameters(), AddInstanceRequest.class);
        return placements
                .resolved("/address", List.of(body.address()))
                .thenApply(hosts -> addInstance(call, body, hosts.getFirst()))
                .thenCompose(command -> placements.ofInstance(
                        call.caller(),
                        command.instance(),
                        () -> execute(_ -> command).handle(call)));
    }

    private static ClusterCommand.AddInstance addInstance(Call call, AddInstanceRequest body, String host) {
        var role = body.role().map(CommandResource::role).orElse(DeclaredRole.REPLICA);
        var id = Bodies.checked("/seq", body.seq(), call.cluster()::instance);
        var address = Bodies.checked("/address", host, NodeAddress::new);
        if (!address.isOfOneMachine()) {
            throw Bodies.invalid("/address", "expected the unicast address of a host, not %s".formatted(address));
        }
        return new ClusterCommand.AddInstance(new InstanceSpec(id, address, role));
    }

    private static DeclaredRole role(String word) {
        return switch (word) {
            case "replica" -> DeclaredRole.REPLICA;
            case "offline" -> DeclaredRole.OFFLINE;
            case "delayed" -> DeclaredRole.DELAYED;
            default ->
                throw Bodies.invalid(
                        "/role", "expected replica, offline or delayed; an instance cannot be added as primary");
        };
    }

    private static ClusterCommand removeCluster(Call call) {
        return withoutBody(
                call, new ClusterCommand.RemoveCluster(call.checkParameters().flag(Parameters.DELETE_DATA)));
    }

    private static ClusterCommand removeInstance(Call call) {
        var deleteData = call.checkParameters().flag(Parameters.DELETE_DATA);
        return withoutBody(call, new ClusterCommand.RemoveInstance(call.instance(), deleteData));
    }
}
