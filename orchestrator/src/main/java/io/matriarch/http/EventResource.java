package io.matriarch.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.MediaTypes;
import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.explain.EventTypes;
import io.matriarch.http.wire.EventBody;
import io.matriarch.http.wire.EventsBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.id.ClusterName;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** A cluster's journal: in stretches, or as a stream that goes on. */
final class EventResource {

    private static final int MOST_AT_ONCE = 10_000;
    private static final int USUAL = 1_000;

    private final Journal journal;
    private final EventStream stream;
    private final InstantSource clock;

    EventResource(Journal journal, EventStream stream, InstantSource clock) {
        this.clock = clock;
        this.journal = journal;
        this.stream = stream;
    }

    List<Route> routes() {
        return List.of(
                Route.get("/v1/clusters/{name}/events", this::events),
                Route.get("/v1/clusters/{name}/events/stream", this::follow));
    }

    private CompletionStage<HttpResponse> events(Call call) {
        if (call.header("Accept")
                .filter(accept -> accept.contains("text/event-stream"))
                .isPresent()) {
            return follow(call);
        }
        var cluster = call.allowing("from", "limit", "since", "until", "type").cluster();
        var from = from(call);
        var limit = (int) call.number("limit", 1, MOST_AT_ONCE, USUAL);
        var wanted = filter(call);
        return journal.requireKnown(cluster)
                .thenCompose(known -> journal.async(() -> Answers.json(200, body(cluster, from, limit, wanted))));
    }

    private Predicate<ClusterEvent> filter(Call call) {
        var period = Period.of(call, clock.instant());
        var types = call.parameter("type").map(text -> {
            try {
                return EventTypes.parse(text);
            } catch (IllegalArgumentException invalid) {
                throw Call.invalidParameter("type", text, String.valueOf(invalid.getMessage()));
            }
        });
        return event -> period.contains(event.at())
                && types.map(some -> some.contains(event)).orElse(true);
    }

    /** Reads on until {@code limit} events match, so an answer without events means the end of the journal. */
    private EventsBody body(ClusterName cluster, long from, int limit, Predicate<ClusterEvent> wanted) {
        var events = new ArrayList<JsonNode>();
        var next = from;
        var entries = journal.entries(cluster, from);
        while (events.size() < limit && entries.hasNext()) {
            var entry = entries.next();
            next = entry.sequence() + 1;
            if (wanted.test(entry.event())) {
                events.add(EventBody.of(entry));
            }
        }
        return new EventsBody(cluster.value(), events, next);
    }

    private CompletionStage<HttpResponse> follow(Call call) {
        var cluster = call.allowing("from").cluster();
        var from = call.header("Last-Event-ID")
                .map(last -> Call.number("Last-Event-ID", last, 0, Long.MAX_VALUE - 1) + 1)
                .orElseGet(() -> from(call));
        return journal.requireKnown(cluster)
                .thenApply(known -> Answers.with(
                        HttpResponse.create()
                                .withEntity(HttpEntities.createChunked(
                                        ContentTypes.create(MediaTypes.TEXT_EVENT_STREAM), stream.from(cluster, from))),
                        "Cache-Control",
                        "no-store"));
    }

    private static long from(Call call) {
        return call.number("from", 1, Long.MAX_VALUE, 1);
    }
}
