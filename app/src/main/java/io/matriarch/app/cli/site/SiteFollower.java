package io.matriarch.app.cli.site;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationEnd;
import io.matriarch.app.cli.operation.Standing;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.EventPrinter;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.EventsBody;
import io.matriarch.protocol.event.ClusterEvent;
import io.matriarch.protocol.event.SiteEvents.SiteRoleChanged;
import io.matriarch.protocol.event.SiteEvents.SiteSwitchAdvanced;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import io.matriarch.protocol.site.SiteToken;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the events of one operation from the journals of one or both clusters of a pair. */
final class SiteFollower {

    private static final Duration POLL = Duration.ofMillis(300);

    /** One cluster's part. */
    private final class Part {
        final ClusterName cluster;
        final EventPrinter printer = new EventPrinter(shell);
        long next;
        boolean begun;
        Optional<OperationEnd> end = Optional.empty();

        Part(ClusterName cluster, long sequence) {
            this.cluster = cluster;
            next = sequence + 1;
        }
    }

    private final ServerClient server;
    private final Shell shell;
    private final Duration timeout;
    private final List<Part> parts = new ArrayList<>();
    private final List<JsonNode> printed = new ArrayList<>();
    private final List<ClusterEvent> events = new ArrayList<>();
    private Optional<OperationId> operation = Optional.empty();

    SiteFollower(ServerClient server, Shell shell, Duration timeout) {
        this.server = server;
        this.shell = shell;
        this.timeout = timeout;
    }

    static Optional<String> tokenIn(ClusterEvent event) {
        return event instanceof SiteRoleChanged changed
                ? changed.record().token().map(SiteToken::text)
                : Optional.empty();
    }

    /** Prints what the command itself has done. */
    void begin(ClusterName cluster, AnswerBody answer) {
        operation = answer.operation().map(OperationId::new);
        var part = new Part(cluster, answer.sequence());
        part.begun = true;
        parts.add(part);
        answer.events().forEach(event -> print(part, event));
    }

    /** The operation will also run at that cluster, after its event {@code sequence}. */
    void include(ClusterName cluster, long sequence) {
        parts.add(new Part(cluster, sequence));
    }

    /**
     * Returns once the operation has succeeded at every cluster, or an event was {@code enough}.
     *
     * @throws CliFailure if it fails or takes too long
     */
    void followUntil(Predicate<ClusterEvent> enough) {
        var deadline = shell.deadline(timeout);
        // A switch that is aborted before its token is delivered never begins at the other cluster.
        while (parts.stream()
                        .anyMatch(part ->
                                part.end.isEmpty() && (part.begun || failure().isEmpty()))
                && events().noneMatch(enough)) {
            if (shell.isPast(deadline)) {
                var id = operation.orElseThrow().value();
                throw CliFailure.failed("%s; it continues on the server, see matriarch operations%s%s"
                        .formatted(
                                Standing.timedOut(id, timeout),
                                Standing.line("failed", failure().orElse("")),
                                atEachSite(site -> site.members() + site.left(id))));
            }
            shell.rest(POLL);
            poll(deadline);
        }
        failure().ifPresent(reason -> {
            throw CliFailure.failed(reason + atEachSite(Standing::members));
        });
    }

    private String atEachSite(Function<Standing, String> lines) {
        return parts.stream()
                .map(part -> lines.apply(new Standing(server, part.cluster)))
                .collect(Collectors.joining());
    }

    Stream<ClusterEvent> events() {
        return events.stream();
    }

    /** Each with the field {@code cluster}. */
    List<JsonNode> printed() {
        return List.copyOf(printed);
    }

    private Optional<String> failure() {
        return parts.stream()
                .flatMap(part -> part.end.stream())
                .flatMap(end ->
                        end instanceof OperationEnd.Failed(var reason) ? Stream.of(reason) : Stream.<String>empty())
                .findFirst();
    }

    /** Merges by time, and keeps the order of each journal. */
    private void poll(long deadline) {
        var pages = new LinkedHashMap<Part, ArrayDeque<JsonNode>>();
        for (var part : parts) {
            var page = new ServerRetry(shell)
                    .askUntil(deadline, () -> server.get(Paths.events(part.cluster, part.next), EventsBody.class));
            part.next = page.next();
            pages.put(part, new ArrayDeque<>(page.events()));
        }
        pages.values().removeIf(ArrayDeque::isEmpty);
        while (!pages.isEmpty()) {
            var earliest = Collections.min(
                    pages.entrySet(),
                    Comparator.comparing(page -> time(page.getValue().getFirst())));
            print(earliest.getKey(), earliest.getValue().removeFirst());
            pages.values().removeIf(ArrayDeque::isEmpty);
        }
    }

    private void print(Part part, JsonNode body) {
        printed.add(body.<ObjectNode>deepCopy().put("cluster", part.cluster.value()));
        var since = Duration.between(time(printed.getFirst()), time(body));
        part.printer.print(String.format(Locale.ROOT, "%+9.3f s  %s: ", since.toNanos() / 1e9, part.cluster), body);
        EventBody.read(body).ifPresent(event -> {
            events.add(event);
            part.begun |= event instanceof SiteSwitchAdvanced advanced
                    && operation.equals(Optional.of(advanced.step().operation()));
            part.end = part.end.or(() -> operation.flatMap(id -> OperationEnd.of(id, event)));
        });
    }

    private static Instant time(JsonNode event) {
        return Instant.parse(event.path("at").asText());
    }
}
