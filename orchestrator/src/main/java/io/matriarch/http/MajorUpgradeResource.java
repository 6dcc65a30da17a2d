package io.matriarch.http;

import io.matriarch.cluster.ClusterGateway;
import io.matriarch.cluster.ClusterView;
import io.matriarch.http.wire.DryRunRequest;
import io.matriarch.http.wire.MajorUpgradeRequest;
import io.matriarch.http.wire.Shown;
import io.matriarch.protocol.cluster.ClusterState;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.internal.site.SitePair;
import io.matriarch.protocol.upgrade.UpgradeRequest;
import java.util.List;
import java.util.stream.Stream;

/** Starts, confirms and rolls back a major upgrade. */
final class MajorUpgradeResource {

    private static final String PATH = "/v1/clusters/{name}/major-upgrade";

    /** The oldest version that Matriarch runs is 14. */
    private static final int LOWEST_TARGET = 15;

    private static final int HIGHEST_TARGET = 99;

    private MajorUpgradeResource() {}

    static List<Route> routes(ClusterGateway gateway) {
        var commands = new CommandResource(gateway);
        return List.of(
                Route.post(PATH, call -> {
                    var start = start(call);
                    // Another cluster that does not respond must not hold up the upgrade.
                    return gateway.all()
                            .handle((views, failure) -> failure == null
                                    ? dependents(call, views)
                                    : List.of("it could not be checked whether standby clusters stream from this one"))
                            .thenCompose(warnings ->
                                    commands.carryOut(_ -> start, warnings).handle(call));
                }),
                Route.post(PATH + "/confirm", commands.carryOut(call -> decision(call, new UpgradeRequest.Confirm()))),
                Route.post(
                        PATH + "/rollback", commands.carryOut(call -> decision(call, new UpgradeRequest.Rollback()))));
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

    private static ClusterCommand decision(Call call, UpgradeRequest request) {
        var body = Bodies.read(call.allowing(), DryRunRequest.class);
        return new ClusterCommand.UpgradeMajor(request, body.dryRun().orElse(false));
    }

    private static ClusterCommand start(Call call) {
        var body = Bodies.read(call.allowing(), MajorUpgradeRequest.class);
        if (body.to() < LOWEST_TARGET || body.to() > HIGHEST_TARGET) {
            throw Bodies.invalid(
                    "/to",
                    "expected a major version from %s to %s, not %s"
                            .formatted(LOWEST_TARGET, HIGHEST_TARGET, body.to()));
        }
        var noFallback = body.noFallback().orElse(false);
        if (noFallback && body.fallback().isPresent()) {
            throw Bodies.invalid("/fallback", "fallback and noFallback cannot be used together");
        }
        return new ClusterCommand.UpgradeMajor(new UpgradeRequest.Start(
                body.to(),
                body.fallback().map(MajorUpgradeResource::instance),
                noFallback,
                body.dryRun().orElse(false),
                body.dropSlots().orElse(false)));
    }

    private static InstanceId instance(String name) {
        try {
            return InstanceId.parse(name);
        } catch (IllegalArgumentException invalid) {
            throw Bodies.invalid("/fallback", Shown.of(String.valueOf(invalid.getMessage())));
        }
    }
}
