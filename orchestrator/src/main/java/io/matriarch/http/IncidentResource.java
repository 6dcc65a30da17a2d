package io.matriarch.http;

import akka.http.javadsl.model.HttpResponse;
import io.matriarch.explain.IncidentLog;
import io.matriarch.explain.Overrides;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** A cluster's incidents, from its journal alone: listed, explained, and summed up as availability. */
final class IncidentResource {

    private static final Fault NO_SUCH_INCIDENT = new Fault(404, "no-such-incident", "Incident not found");
    private static final Duration USUAL_PERIOD = Duration.ofDays(30);
    private static final int USUAL_LIMIT = 100;
    private static final int MOST_AT_ONCE = 10_000;

    private final IncidentLogs logs;
    private final InstantSource clock;

    IncidentResource(IncidentLogs logs, InstantSource clock) {
        this.logs = logs;
        this.clock = clock;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/incidents", this::list),
                Route.get("/v1/clusters/{name}/explain", this::explain),
                Route.get("/v1/clusters/{name}/sla", this::sla));
    }

    private CompletionStage<HttpResponse> list(Call call) {
        var now = clock.instant();
        var period = Period.of(call.allowing("since", "until", "limit"), now);
        var limit = call.number("limit", 1, MOST_AT_ONCE, USUAL_LIMIT);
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
        var period = Period.of(call.allowing("since", "until"), now);
        var until = period.until().orElse(now);
        return answer(call, log -> log.sla(period.since().orElse(until.minus(USUAL_PERIOD)), until, now));
    }

    private CompletionStage<HttpResponse> explain(Call call) {
        var cluster = call.allowing("event", "at", "what_if").cluster();
        var now = clock.instant();
        var event = call.number("event", 1, Long.MAX_VALUE, 0);
        var at = Period.moment(call, "at", now);
        if (event > 0 && at.isPresent()) {
            throw Call.invalidParameter("event", Long.toString(event), "event and at cannot be used together");
        }
        var whatIf = call.parameter("what_if").map(text -> overrides(cluster, text));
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
            throw Call.invalidParameter("what_if", text, String.valueOf(invalid.getMessage()));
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
        return logs.ask(call.cluster(), question).thenApply(body -> Answers.json(200, body));
    }
}
