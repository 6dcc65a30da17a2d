package io.matriarch.orchestrator.site;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.core.decision.CommandAnswer;
import io.matriarch.core.decision.Plan;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.operation.AffectedClusters;
import io.matriarch.orchestrator.operation.CommandResource;
import io.matriarch.orchestrator.request.DryRunRequest;
import io.matriarch.orchestrator.request.SiteRequests;
import io.matriarch.orchestrator.route.Bodies;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Permissions;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.SiteBody;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.site.SiteRequest;
import io.matriarch.protocol.site.SiteToken;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The status of a pair of clusters, and the commands that change its direction. */
public final class SiteResource {

    private static final String SITE = "/v1/clusters/{name}/site";

    private final ClusterGateway gateway;

    public SiteResource(ClusterGateway gateway) {
        this.gateway = gateway;
    }

    public List<Route> routes() {
        var commands = new CommandResource(gateway);
        var affected = new AffectedClusters(gateway);
        return List.of(
                Route.get("/v1/sites", this::ofAll)
                        .checkingScope()
                        .withContract(Contract.of("List the clusters that have another site.")
                                .returning(SiteBody.All.class, "One entry for each cluster.")),
                Route.get(SITE, this::status)
                        .withContract(Contract.of(
                                        "Show the direction and the lag of a cluster's pair; 404 if it has no other site.")
                                .returning(SiteBody.class, "The status.")),
                Route.post(SITE + "/switchover", this::switchover)
                        .withContract(
                                Contract.command("Make this standby cluster writable, and its upstream the standby.")
                                        .taking(Parameters.NO_TERMINATE)
                                        .withDescription(
                                                "The caller needs access to both. The answer has the events and the sequence number of the upstream; the operation ends with `site-switch-ended` in both journals.")
                                        .reading(SiteRequests.Planned.class, "{}")),
                Route.post(SITE + "/demote", affected.withOtherSite(commands.execute(SiteResource::demote)))
                        .withContract(Contract.command("Stop writes at this site and issue a token.")
                                .taking(Parameters.NO_TERMINATE)
                                .withDescription("The status of the site has the token once it is issued.")
                                .reading(SiteRequests.Planned.class, "{}")),
                Route.post(SITE + "/promote", affected.withOtherSite(commands.execute(SiteResource::promote)))
                        .withContract(Contract.command("Make this standby cluster writable.")
                                .withDescription(
                                        "Without `token` and `force` it takes the token that the other site's servers show.")
                                .reading(SiteRequests.Promote.class, "{\"force\":true,\"dryRun\":true}")),
                Route.post(SITE + "/refuse", affected.withOtherSite(commands.execute(SiteResource::refuse)))
                        .withContract(
                                Contract.command("Refuse a token for good, so that its issuer becomes writable again.")
                                        .reading(
                                                SiteRequests.Refuse.class,
                                                "{\"token\":\"site1:4f1c9a:1:pg-test:7268616322854375442:1:0/3000100:1:9f667fa9\"}")),
                Route.post(SITE + "/rejoin", affected.withOtherSite(commands.execute(SiteResource::rejoin)))
                        .withContract(Contract.command(
                                        "Make a fenced cluster the standby; WAL that the other site lacks goes to quarantine.")
                                .reading(DryRunRequest.class, "{}")));
    }

    private CompletionStage<HttpResponse> ofAll(Call call) {
        var caller = call.checkParameters().caller();
        return gateway.all().thenApply(views -> {
            var visible = views.stream()
                    .filter(view -> caller.mayAccess(view.state().name()))
                    .toList();
            return Responses.json(200, SiteBody.All.of(visible));
        });
    }

    /** A peer that does not respond is left out. */
    private CompletionStage<HttpResponse> status(Call call) {
        return call.checkParameters()
                .view(gateway)
                .thenCompose(view -> SitePair.of(view.state().settings())
                        .map(SitePair::peer)
                        .filter(call.caller()::mayAccess)
                        .map(peer -> gateway.view(peer).exceptionally(_ -> Optional.empty()))
                        .orElseGet(() -> CompletableFuture.completedStage(Optional.empty()))
                        .thenApply(peer -> SiteBody.of(view, peer.stream().toList())
                                .orElseThrow(() -> new Rejection(
                                        Fault.NO_SUCH_RESOURCE,
                                        SitePair.isIn(view.state().settings())
                                                ? call.cluster() + " has no leader yet"
                                                : unpaired(call.cluster())))))
                .thenApply(body -> Responses.json(200, body));
    }

    /** The path names the standby cluster. The answer is that of the writable one, where the operation begins. */
    private CompletionStage<HttpResponse> switchover(Call call) {
        var body = Bodies.read(call.checkParameters(), SiteRequests.Planned.class);
        var dropSlots = body.dropSlots().orElse(false);
        var dryRun = body.dryRun().orElse(false);
        var check = new ClusterCommand.Site(new SiteRequest.Check(dropSlots), dryRun);
        var demote = new ClusterCommand.Site(new SiteRequest.Demote(true, dropSlots), dryRun);
        var by = call.attribution();
        return call.view(gateway)
                .thenCompose(view -> peerOf(view.state(), call.caller()))
                .thenCompose(peer -> new CommandResource(gateway)
                        .precondition(call, call.cluster())
                        .thenCompose(_ -> call.send(gateway, call.cluster(), check))
                        .thenCompose(checked -> checked instanceof CommandAnswer.Accepted ready
                                ? call.sendDraining(gateway, peer, demote)
                                        .thenApply(answer -> withLossesOf(ready, peer, answer))
                                : CompletableFuture.completedStage(checked))
                        .thenApply(answer -> CommandResource.answer(peer, answer, by)));
    }

    /** Adds the replication slots that the standby site reports as lost. */
    private static CommandAnswer withLossesOf(CommandAnswer.Accepted standby, ClusterName peer, CommandAnswer answer) {
        var losses = standby.plan().map(Plan::destroys).orElse(List.of());
        return CommandResource.completed(
                answer,
                Plan.empty(peer, "site switchover"),
                plan -> plan.with(List.of("promote the other site with that token"), losses, List.of()));
    }

    private CompletionStage<ClusterName> peerOf(ClusterState standby, Caller caller) {
        var peer = SitePair.of(standby.settings())
                .orElseThrow(() -> contradiction(unpaired(standby.name())))
                .peer();
        if (!caller.mayAccess(peer)) {
            throw Permissions.outOfScope(caller, "a site switchover also concerns cluster " + peer);
        }
        return gateway.view(peer)
                .thenApply(view -> view.map(ClusterView::state)
                        .filter(other -> SiteBody.arePaired(standby, other))
                        .orElseThrow(() -> contradiction(
                                "this installation has no other cluster %1$s that names %2$s in pg_site_peer and has its system identifier; run `matriarch site demote %1$s` at the other site, then `matriarch site promote %2$s --token TOKEN` here"
                                        .formatted(peer, standby.name())))
                        .name());
    }

    private static ClusterCommand demote(Call call) {
        var body = Bodies.read(call.checkParameters(), SiteRequests.Planned.class);
        return new ClusterCommand.Site(
                new SiteRequest.Demote(false, body.dropSlots().orElse(false)),
                body.dryRun().orElse(false));
    }

    private static ClusterCommand promote(Call call) {
        var body = Bodies.read(call.checkParameters(), SiteRequests.Promote.class);
        var force = body.force().orElse(false);
        if (force && body.token().isPresent()) {
            throw Bodies.invalid("/force", "give either token or force");
        }
        return new ClusterCommand.Site(
                new SiteRequest.Promote(
                        body.token().map(SiteResource::token),
                        force ? SiteRequest.Force.WITHOUT_PRIMARY : SiteRequest.Force.NEVER),
                body.dryRun().orElse(false));
    }

    private static ClusterCommand refuse(Call call) {
        var body = Bodies.read(call.checkParameters(), SiteRequests.Refuse.class);
        return new ClusterCommand.Site(
                new SiteRequest.Refuse(token(body.token())), body.dryRun().orElse(false));
    }

    private static ClusterCommand rejoin(Call call) {
        var body = Bodies.read(call.checkParameters(), DryRunRequest.class);
        return new ClusterCommand.Site(new SiteRequest.Rejoin(), body.dryRun().orElse(false));
    }

    private static SiteToken token(String text) {
        return SiteToken.parse(text.strip())
                .orElseThrow(() ->
                        Bodies.invalid("/token", "expected the whole token as `matriarch site demote` prints it"));
    }

    private static String unpaired(ClusterName cluster) {
        return "%s has no other site; apply both clusters from one inventory, or declare pg_site_peer and pg_site_hosts in each"
                .formatted(cluster);
    }

    private static Rejection contradiction(String why) {
        return new Rejection(Fault.of(new Refusal.Contradiction(List.of(why))), why);
    }
}
