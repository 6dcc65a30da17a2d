package io.matriarch.orchestrator.journal;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.core.cluster.ClusterView;
import io.matriarch.orchestrator.cluster.ClusterGateway;
import io.matriarch.orchestrator.route.AsyncJournal;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.orchestrator.wire.StateBody;
import io.matriarch.orchestrator.wire.VerificationBody;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.audit.Verification;
import io.matriarch.protocol.id.ClusterName;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Replays a cluster's state from its journal, and compares it with the live state. */
public final class ReplayResource {

    private static final Parameter AT = Parameter.query(
                    "at",
                    long.class,
                    "Event sequence number or ISO 8601 time to replay to (default: the latest event).")
            .atLeast(0)
            .or(Instant.class)
            .suchAs(2);

    private final ClusterGateway gateway;
    private final AsyncJournal journal;

    public ReplayResource(ClusterGateway gateway, AsyncJournal journal) {
        this.gateway = gateway;
        this.journal = journal;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/state", this::state)
                        .withContract(
                                Contract.of("Replay the journal and get the cluster state at a given event or time.")
                                        .taking(AT)
                                        .returning(StateBody.class, "The replayed state.")
                                        .withoutTimeout()),
                Route.get("/v1/clusters/{name}/verify", this::verify)
                        .withContract(Contract.of("Compare the live state with the replayed state.")
                                .returning(
                                        VerificationBody.class,
                                        "The result of comparing both states at the same sequence number.")));
    }

    private CompletionStage<HttpResponse> state(Call call) {
        var cluster = call.checkParameters().cluster();
        var at = call.parameter(AT).orElse(Long.toString(Long.MAX_VALUE));
        var moment = at.matches("[0-9]+") ? null : time(at);
        var state = moment == null
                ? journal.at(cluster, Call.number(AT.name(), at, 0, Long.MAX_VALUE))
                : journal.at(cluster, moment);
        return journal.requireKnown(cluster)
                .thenCombine(
                        state,
                        (known, found) ->
                                Responses.json(200, new StateBody(cluster.value(), found.sequence(), found.state())));
    }

    private static Instant time(String at) {
        try {
            return Instant.parse(at);
        } catch (DateTimeParseException neither) {
            throw Call.invalidParameter(
                    AT.name(), at, "expected a sequence number, or an ISO 8601 time such as 2026-01-31T12:00:00Z");
        }
    }

    private CompletionStage<HttpResponse> verify(Call call) {
        var cluster = call.checkParameters().cluster();
        return call.view(gateway)
                .thenCompose(view -> compared(cluster, view))
                .thenApply(body -> Responses.json(200, body));
    }

    private CompletionStage<VerificationBody> compared(ClusterName cluster, ClusterView live) {
        var liveState = new EventLog.StateAt(live.state(), live.sequence());
        return journal.replayed(cluster, live.sequence())
                .thenApply(replayed -> VerificationBody.of(cluster, Verification.of(liveState, replayed)));
    }
}
