package io.matriarch.orchestrator.journal;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.persistence.audit.EventLog;
import io.matriarch.persistence.projection.EventFeed;
import io.matriarch.protocol.id.ClusterName;
import java.time.Duration;

/**
 * Streams a cluster's past and new events as server-sent events.
 *
 * @see <a href="https://html.spec.whatwg.org/multipage/server-sent-events.html">Server-sent events</a>
 */
public final class EventStream {

    /** An SSE comment, which shows the client and proxies that the connection is alive. */
    private static final ByteString HEARTBEAT = ByteString.fromString(": nothing new\n\n");

    private final EventFeed feed;
    private final Duration heartbeat;

    public EventStream(EventFeed feed, Duration heartbeat) {
        this.feed = feed;
        this.heartbeat = heartbeat;
    }

    Source<ByteString, NotUsed> from(ClusterName cluster, long first) {
        return Source.single(HEARTBEAT)
                .concat(feed.from(cluster, first).map(EventStream::frame))
                .keepAlive(heartbeat, () -> HEARTBEAT);
    }

    private static ByteString frame(EventLog.Entry entry) {
        var body = EventBody.of(entry);
        return ByteString.fromString("id: %d\nevent: %s\ndata: %s\n\n"
                .formatted(entry.sequence(), body.path("type").asText(), body));
    }
}
