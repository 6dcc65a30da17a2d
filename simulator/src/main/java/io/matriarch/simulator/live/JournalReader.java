package io.matriarch.simulator.live;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.simulator.history.TraceEvent.EventPersisted;
import io.matriarch.simulator.installation.InstallationFailure;
import io.matriarch.simulator.installation.OrchestratorApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The cluster's journal, read over the HTTP API as it grows. */
final class JournalReader {

    private static final String WRITER = "orchestrator";

    private final OrchestratorApi api;
    private final String persistenceId;
    private final List<EventPersisted> all = new ArrayList<>();
    private long next = 1;

    JournalReader(OrchestratorApi api, String persistenceId) {
        this.api = api;
        this.persistenceId = persistenceId;
    }

    /**
     * The events since the last call.
     *
     * @throws InstallationFailure if the orchestrator does not answer, or an event cannot be parsed
     */
    List<EventPersisted> readNew() {
        var readNew = new ArrayList<EventPersisted>();
        while (true) {
            var page = api.events(next);
            page.events().forEach(body -> readNew.add(read(body)));
            if (page.events().isEmpty()) {
                return readNew;
            }
            next = page.next();
        }
    }

    private EventPersisted read(JsonNode body) {
        var event = EventBody.read(body)
                .orElseThrow(() -> new InstallationFailure("an event of the journal cannot be read: " + body));
        var persisted = new EventPersisted(persistenceId, body.path("sequence").asLong(), WRITER, event);
        all.add(persisted);
        return persisted;
    }

    /** Everything that was read so far. */
    List<EventPersisted> all() {
        return Collections.unmodifiableList(all);
    }

    List<ClusterEvent> events() {
        return all.stream().map(EventPersisted::event).toList();
    }
}
