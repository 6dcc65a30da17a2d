package io.matriarch.orchestrator.journal;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.orchestrator.explain.Explanation;
import io.matriarch.orchestrator.explain.Incident;
import io.matriarch.orchestrator.explain.IncidentLog;
import io.matriarch.orchestrator.explain.Overrides;
import io.matriarch.orchestrator.explain.Sla;
import io.matriarch.orchestrator.route.Call;
import io.matriarch.orchestrator.route.Contract;
import io.matriarch.orchestrator.route.Fault;
import io.matriarch.orchestrator.route.Parameter;
import io.matriarch.orchestrator.route.Parameters;
import io.matriarch.orchestrator.route.Period;
import io.matriarch.orchestrator.route.Rejection;
import io.matriarch.orchestrator.route.Reply;
import io.matriarch.orchestrator.route.Responses;
import io.matriarch.orchestrator.route.Route;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A cluster's incidents, from its journal alone: listed, explained, and summed up as availability. */
public final class IncidentResource {

    private static final Parameter LIMIT = Parameter.query("limit", long.class, "Maximum number of incidents.")
            .atLeast(1)
            .atMost(10_000)
            .byDefault(100);
    private static final Parameter EVENT = Parameter.query(
                    "event", long.class, "The incident that this event belongs to.")
            .atLeast(1);
    private static final Parameter AT =
            Parameter.query("at", String.class, "The incident at or nearest to this time. " + Parameters.MOMENT);
    private static final Parameter WHAT_IF = Parameter.query(
                    "what_if",
                    String.class,
                    "Repeat its decisions with these comma-separated settings: `pg_rpo`, `pg_rto`, `pg_failover_delay`, and `INSTANCE.nofailover`, `.nosync` or `.failover_priority`.")
            .suchAs("pg_rpo=64KB");

    private static final Fault NO_SUCH_INCIDENT = new Fault(404, "no-such-incident", "Incident not found");
    private static final Duration DEFAULT_PERIOD = Duration.ofDays(30);

    private final IncidentLogs logs;
    private final InstantSource clock;

    public IncidentResource(IncidentLogs logs, InstantSource clock) {
        this.logs = logs;
        this.clock = clock;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/incidents", this::list)
                        .withContract(Contract.of("List the incidents of a cluster.")
                                .taking(Parameters.SINCE, Parameters.UNTIL, LIMIT)
                                .returning(Reply.list(
                                        Incident.class, "The incidents that overlap the period, newest first."))
                                .withoutTimeout()),
                Route.get("/v1/clusters/{name}/explain", this::explain)
                        .withContract(Contract.of("Explain the last incident, or another one.")
                                .taking(EVENT, AT, WHAT_IF)
                                .returning(Explanation.class, "The incident.")
                                .withoutTimeout()),
                Route.get("/v1/clusters/{name}/sla", this::sla)
                        .withContract(
                                Contract.of("Get the write availability of a cluster, by default of the last 30 days.")
                                        .taking(Parameters.SINCE, Parameters.UNTIL)
                                        .returning(Sla.class, "Availability and incidents.")
                                        .withoutTimeout()));
    }

    private CompletionStage<HttpResponse> list(Call call) {
        var now = clock.instant();
        var period = Period.of(call.checkParameters(), now);
        var limit = call.number(LIMIT);
        return answer(
                call,
                log -> log
                        .between(
                                period.since().orElse(Instant.MIN),
                                period.until().orElse(Instant.MAX),
                                now)
                        .reversed()
                        .stream()
                        .limit(limit)
                        .toList());
    }

    private CompletionStage<HttpResponse> sla(Call call) {
        var now = clock.instant();
        var period = Period.of(call.checkParameters(), now);
        var until = period.until().orElse(now);
        return answer(call, log -> log.sla(period.since().orElse(until.minus(DEFAULT_PERIOD)), until, now));
    }

    private CompletionStage<HttpResponse> explain(Call call) {
        var cluster = call.checkParameters().cluster();
        var now = clock.instant();
        var event = call.number(EVENT);
        var at = Period.moment(call, AT, now);
        if (event > 0 && at.isPresent()) {
            throw Call.invalidParameter(EVENT.name(), Long.toString(event), "event and at cannot be used together");
        }
        var whatIf = call.parameter(WHAT_IF).map(text -> overrides(cluster, text));
        return answer(
                call,
                log -> event > 0
                        ? log.explainEvent(event, now, whatIf).orElseThrow(() -> noIncident(cluster, event, log))
                        : at.map(time -> log.explainAt(time, now, whatIf))
                                .orElseGet(() -> log.explainLast(now, whatIf)));
    }

    private static Overrides overrides(ClusterName cluster, String text) {
        try {
            return Overrides.parse(cluster, text);
        } catch (IllegalArgumentException invalid) {
            throw Call.invalidParameter(WHAT_IF.name(), text, String.valueOf(invalid.getMessage()));
        }
    }

    private static Rejection noIncident(ClusterName cluster, long event, IncidentLog log) {
        return new Rejection(
                NO_SUCH_INCIDENT,
                event > log.sequence()
                        ? "%s has only %d events".formatted(cluster, log.sequence())
                        : "event %d is not part of an incident; `matriarch sla %s` lists the incidents"
                                .formatted(event, cluster));
    }

    private CompletionStage<HttpResponse> answer(Call call, Function<IncidentLog, Object> question) {
        return logs.ask(call.cluster(), question).thenApply(body -> Responses.json(200, body));
    }
}
