package io.matriarch.orchestrator.ssh;

import io.matriarch.core.testing.Eventually;
import io.matriarch.orchestrator.node.NodeConnector.Link;
import io.matriarch.orchestrator.node.NodeConnector.LinkEvent;
import io.matriarch.protocol.agent.FromAgent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A link and the events that it has reported. */
record RecordedLink(Link link, List<LinkEvent> events) {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    FromAgent.Welcome attached() {
        return await(LinkEvent.Attached.class).welcome();
    }

    LinkEvent.Lost lost() {
        return await(LinkEvent.Lost.class);
    }

    Stream<String> steps(String beginning) {
        synchronized (events) {
            return List.copyOf(events).stream()
                    .filter(LinkEvent.Progress.class::isInstance)
                    .map(event -> ((LinkEvent.Progress) event).step())
                    .filter(step -> step.startsWith(beginning));
        }
    }

    <E extends LinkEvent> E await(Class<E> kind) {
        Eventually.within(
                LIMIT,
                () -> first(kind).isPresent() || first(LinkEvent.Lost.class).isPresent());
        return first(kind).orElseThrow(() -> new AssertionError("heard only " + events));
    }

    private <E extends LinkEvent> Optional<E> first(Class<E> kind) {
        synchronized (events) {
            return List.copyOf(events).stream()
                    .filter(kind::isInstance)
                    .map(kind::cast)
                    .findFirst();
        }
    }
}
