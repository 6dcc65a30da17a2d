package io.matriarch.app.cli.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.operation.OperationEnd;
import io.matriarch.app.cli.operation.Standing;
import io.matriarch.app.cli.shell.EventPrinter;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.EventsBody;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.event.JobEvents.BranchOpened;
import io.matriarch.protocol.event.JobEvents.JobEnded;
import io.matriarch.protocol.event.JobEvents.JobStarted;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.InstanceId;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Prints the events and the progress of one check, drill or branch. */
final class JobFollower {

    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration BETWEEN_PERCENTAGES = Duration.ofSeconds(5);

    private final ServerClient server;
    private final Shell shell;
    private final ClusterName cluster;
    private final AnswerBody answer;
    private final String operation;
    private final long startedNanos;
    private final List<JsonNode> events = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final List<InstanceId> pending = new ArrayList<>();
    private String phase = "";
    private String progress = "";
    private Duration toldAt = Duration.ZERO;

    JobFollower(ServerClient server, Shell shell, ClusterName cluster, AnswerBody answer) {
        this.server = server;
        this.shell = shell;
        this.cluster = cluster;
        this.answer = answer;
        operation = answer.operation().orElseThrow();
        startedNanos = shell.ticker().nanos();
    }

    List<JsonNode> events() {
        return events;
    }

    List<String> failures() {
        return failures;
    }

    int begin() {
        answer.events().forEach(this::take);
        return ExitCode.DONE;
    }

    /** Returns the exit code. */
    int follow(Duration timeout) {
        begin();
        var retry = new ServerRetry(shell);
        var standing = new Standing(server, cluster);
        var deadline = shell.deadline(timeout);
        for (var next = answer.sequence() + 1; !pending.isEmpty(); ) {
            if (shell.isPast(deadline)) {
                throw standing.unfinished(Standing.timedOut(operation, timeout), operation);
            }
            shell.rest(POLL);
            var path = Paths.events(cluster, next);
            var page = retry.ask(() -> server.get(path, EventsBody.class));
            page.events().forEach(this::take);
            next = page.next();
            if (!pending.isEmpty()) {
                retry.ask(() -> standing.running(operation)).ifPresent(this::show);
            }
        }
        return failures.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private void take(JsonNode node) {
        var event = EventBody.read(node).orElse(null);
        switch (event) {
            case JobStarted started
            when started.operation().value().equals(operation) -> pending.addAll(started.instances());
            case BranchOpened opened when opened.operation().value().equals(operation) -> pending.clear();
            case JobEnded ended
            when ended.operation().value().equals(operation) -> {
                pending.remove(ended.instance());
                if (!ended.result().passed()) {
                    failures.add("%s on %s: %s"
                            .formatted(
                                    ended.kind(),
                                    ended.instance(),
                                    ended.result().problem()));
                }
            }
            case null -> {
                return;
            }
            default -> {
                // The removal of the cluster, or the recovery of an outdated journal, ends it without an event of its
                // own.
                if (pending.isEmpty()
                        || !(OperationEnd.of(new OperationId(operation), event).orElse(null)
                                instanceof OperationEnd.Failed(var reason))) {
                    return;
                }
                pending.clear();
                failures.add(reason);
            }
        }
        events.add(node);
        new EventPrinter(shell).print(prefix(), node);
    }

    private void show(OperationsBody.Running running) {
        var now = "%s: %s".formatted(running.description(), running.phase());
        var line = now + running.waitsFor().replaceFirst("^.*?(, from backup .*| \\(\\d+ %\\))?$", "$1");
        if (!now.equals(phase)
                || (!line.equals(progress) && elapsed().minus(toldAt).compareTo(BETWEEN_PERCENTAGES) >= 0)) {
            shell.say(prefix() + line);
            phase = now;
            progress = line;
            toldAt = elapsed();
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(shell.ticker().nanos() - startedNanos);
    }

    private String prefix() {
        return String.format(Locale.ROOT, "%+9.3f s  ", elapsed().toNanos() / 1e9);
    }
}
