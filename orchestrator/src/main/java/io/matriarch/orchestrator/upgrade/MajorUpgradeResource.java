package io.matriarch.orchestrator.upgrade;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.operation.AffectedClusters;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.DryRunRequest;
import io.matriarch.orchestrator.request.MajorUpgradeRequest;
import io.matriarch.orchestrator.request.RequestLimits;
import io.matriarch.orchestrator.request.RollbackRequest;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import io.matriarch.protocol.upgrade.UpgradeConsent;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Starts, confirms and rolls back a major upgrade. */
public final class MajorUpgradeResource {

    private static final String PATH = "/v1/clusters/{name}/major-upgrade";

    private static final int MAX_TRUSTED = 1_000;

    private MajorUpgradeResource() {}

    public static List<Route> routes(ClusterGateway gateway) {
        var commands = new CommandResource(gateway);
        var affected = new AffectedClusters(gateway);
        return List.of(
                Route.post(PATH, affected.withStandbys(call -> upgrade(call, gateway, commands)))
                        .withContract(Contract.command(
                                        "Upgrade to another major version of PostgreSQL, or only rehearse that.")
                                .taking(Parameters.NO_TERMINATE)
                                .reading(MajorUpgradeRequest.class, "{\"to\":18,\"dryRun\":true}")),
                Route.post(PATH + "/confirm", commands.execute(MajorUpgradeResource::confirm))
                        .withContract(Contract.command(
                                        "Confirm a major upgrade: upgrade the fallback and delete the old data directories.")
                                .reading(DryRunRequest.class, "{}")),
                Route.post(PATH + "/rollback", affected.withStandbys(commands.execute(MajorUpgradeResource::rollback)))
                        .withContract(Contract.command(
                                        "Roll a major upgrade back to its fallback. All writes since the upgrade are lost, unless it is reversible.")
                                .reading(RollbackRequest.class, "{}")));
    }

    private static CompletionStage<HttpResponse> upgrade(Call call, ClusterGateway gateway, CommandResource commands) {
        var start = start(call);
        // Another cluster that does not respond must not hold up the upgrade.
        return gateway.all()
                .handle((views, failure) -> failure == null
                        ? dependents(call, views)
                        : List.of("it could not be checked whether standby clusters stream from this one"))
                .thenCompose(warnings -> commands.execute(_ -> start, plan -> plan.with(List.of(), List.of(), warnings))
                        .handle(call));
    }

    private static List<String> dependents(Call call, List<ClusterView> views) {
        var states = views.stream().map(ClusterView::state).toList();
        var hosts = states.stream()
                .filter(state -> state.name().equals(call.cluster()))
                .flatMap(state -> state.instances().values().stream())
                .map(instance -> instance.spec().address())
                .toList();
        var otherSite = states.stream()
                .filter(state -> state.name().equals(call.cluster()))
                .flatMap(state -> SitePair.of(state.settings()).stream())
                .map(SitePair::peer);
        var standbys = states.stream()
                .filter(state -> state.upstream()
                        .filter(upstream -> hosts.contains(upstream.address()))
                        .isPresent())
                .map(ClusterState::name);
        return Stream.concat(standbys, otherSite)
                .distinct()
                .map(name -> (call.caller().mayAccess(name) ? "the standby cluster " + name : "a standby cluster")
                        + " cannot follow the new version, and has to be created again")
                .toList();
    }

    private static ClusterCommand confirm(Call call) {
        var body = Bodies.read(call.checkParameters(), DryRunRequest.class);
        return new ClusterCommand.UpgradeMajor(
                new UpgradeRequest.Confirm(), body.dryRun().orElse(false));
    }

    private static ClusterCommand rollback(Call call) {
        var body = Bodies.read(call.checkParameters(), RollbackRequest.class);
        return new ClusterCommand.UpgradeMajor(
                new UpgradeRequest.Rollback(body.force().orElse(false)),
                body.dryRun().orElse(false));
    }

    private static ClusterCommand start(Call call) {
        var body = Bodies.read(call.checkParameters(), MajorUpgradeRequest.class);
        if (body.to() < RequestLimits.LOWEST_TARGET_VERSION || body.to() > RequestLimits.HIGHEST_TARGET_VERSION) {
            throw Bodies.invalid(
                    "/to",
                    "expected a major version from %s to %s, not %s"
                            .formatted(
                                    RequestLimits.LOWEST_TARGET_VERSION,
                                    RequestLimits.HIGHEST_TARGET_VERSION,
                                    body.to()));
        }
        var noFallback = body.noFallback().orElse(false);
        if (noFallback && body.fallback().isPresent()) {
            throw Bodies.invalid("/fallback", "fallback and noFallback cannot be used together");
        }
        return new ClusterCommand.UpgradeMajor(new UpgradeRequest.Start(
                body.to(),
                body.fallback().map(name -> Bodies.checked("/fallback", name, InstanceId::parse)),
                noFallback,
                body.dryRun().orElse(false),
                body.dropSlots().orElse(false),
                new UpgradeConsent(
                        trusted(body.trust().orElse(List.of())),
                        body.resetSubscriptions().orElse(false),
                        body.reversible())));
    }

    private static List<String> trusted(List<String> roles) {
        if (roles.size() > MAX_TRUSTED
                || !roles.stream().allMatch(role -> role != null && role.matches("[^\\x00]{1,63}"))) {
            throw Bodies.invalid("/trust", "expected at most %d names of roles".formatted(MAX_TRUSTED));
        }
        return roles;
    }
}
