package io.matriarch.orchestrator.operation;

import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.secret.SecretRevisions;
import io.matriarch.orchestrator.secret.SystemPasswords;
import io.matriarch.persistence.secret.SecretStore;
import io.matriarch.protocol.access.Caller;
import io.matriarch.protocol.command.ClusterCommand;
import io.matriarch.protocol.command.Refusal;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.state.ClusterState;
import io.matriarch.protocol.state.SitePair;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Starts a password rotation, unless the inventory or another cluster depends on the passwords. The cluster's actor
 * cannot check that.
 */
public final class RotateResource {

    private final ClusterGateway gateway;
    private final SecretRevisions revisions;
    private final AsyncJournal journal;

    public RotateResource(ClusterGateway gateway, SecretStore secrets, AsyncJournal journal) {
        this.gateway = gateway;
        this.revisions = new SecretRevisions(secrets);
        this.journal = journal;
    }

    public List<Route> routes() {
        var command = new CommandResource(gateway)
                .execute(call -> CommandResource.withoutBody(call, new ClusterCommand.Rotate()));
        return List.of(
                Route.post("/v1/clusters/{name}/rotate", call -> {
                            var cluster = call.cluster();
                            return gateway.all()
                                    .thenCompose(
                                            views -> journal.async(() -> objections(cluster, views, call.caller())))
                                    .thenCompose(objections -> {
                                        if (!objections.isEmpty()) {
                                            var refusal = new Refusal.Contradiction(objections);
                                            throw Rejection.of(refusal);
                                        }
                                        return command.handle(call);
                                    });
                        })
                        .withContract(
                                Contract.command(
                                        "Replace the generated passwords of the superuser, the replication role and the monitoring role.")));
    }

    private List<String> objections(ClusterName name, List<ClusterView> views, Caller caller) {
        var states = views.stream().map(ClusterView::state).toList();
        return states.stream()
                .filter(state -> state.name().equals(name) && !state.isStandby())
                .findFirst()
                .map(cluster -> objections(cluster, states, caller))
                .orElse(List.of());
    }

    private List<String> objections(ClusterState cluster, List<ClusterState> all, Caller caller) {
        var objections = new ArrayList<String>();
        var keys = SystemPasswords.declaredIn(revisions.view(cluster.name(), cluster.settings())::get).stream()
                .map(name -> name.equals(SystemPasswords.SUPERUSER) ? "pg_dbsu_password" : "pg_replication_password")
                .collect(Collectors.joining(" and "));
        if (!keys.isEmpty()) {
            objections.add(
                    "the inventory of %s declares %s, which others may rely on; apply it without that, then rotate"
                            .formatted(cluster.name(), keys));
        }
        all.stream()
                .filter(other -> other.upstream().stream()
                        .anyMatch(upstream -> cluster.instances().values().stream()
                                .anyMatch(instance -> instance.spec().address().equals(upstream.address()))))
                .forEach(standby -> objections.add(
                        "%s streams from %s with its passwords, and could not reconnect; promote or remove it first"
                                .formatted(
                                        caller.mayAccess(standby.name())
                                                ? "the standby cluster " + standby.name()
                                                : "a standby cluster",
                                        cluster.name())));
        SitePair.of(cluster.settings())
                .filter(_ -> objections.isEmpty())
                .ifPresent(pair -> objections.add(
                        "%s at the other site logs in with the passwords of %s, and could not reconnect; end the pair with pg_site_peer: none first"
                                .formatted(pair.peer(), cluster.name())));
        return objections;
    }
}
