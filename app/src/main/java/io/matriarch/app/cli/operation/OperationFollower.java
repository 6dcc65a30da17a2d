package io.matriarch.app.cli.operation;

import com.fasterxml.jackson.databind.JsonNode;
import io.matriarch.app.cli.client.Paths;
import io.matriarch.app.cli.client.PlannedCommand;
import io.matriarch.app.cli.client.ServerClient;
import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.EventPrinter;
import io.matriarch.app.cli.shell.ExitCode;
import io.matriarch.app.cli.shell.ServerRetry;
import io.matriarch.app.cli.shell.Shell;
import io.matriarch.orchestrator.wire.AnswerBody;
import io.matriarch.orchestrator.wire.EventBody;
import io.matriarch.orchestrator.wire.EventsBody;
import io.matriarch.orchestrator.wire.OperationsBody;
import io.matriarch.protocol.id.ClusterName;
import io.matriarch.protocol.id.OperationId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Prints the events of an operation with their elapsed time, until it ends. */
public final class OperationFollower {

    private static final Duration POLL = Duration.ofMillis(150);

    /** On a small machine, following the events takes CPU from the switchover. Most of one is over after this pause. */
    private static final Duration FIRST_REST = Duration.ofMillis(700);

    /** Between two questions whether the operation is blocked. */
    private static final Duration LOOK = Duration.ofSeconds(2);

    private static final Duration PROGRESS = Duration.ofSeconds(5);

    private final ServerClient server;
    private final Shell shell;
    private final EventPrinter printer;
    private final List<JsonNode> told = new ArrayList<>();
    private Predicate<OperationId> mayFail = _ -> false;
    private boolean showsProgress;
    private String lastProgress = "";
    private long progressAt;

    public OperationFollower(ServerClient server, Shell shell) {
        this.server = server;
        this.shell = shell;
        this.printer = new EventPrinter(shell);
    }

    /** These operations are being aborted, so their failure counts as a success. */
    OperationFollower endingAnyhow(Predicate<OperationId> which) {
        mayFail = which;
        return this;
    }

    OperationFollower showingProgress(boolean shows) {
        showsProgress = shows;
        return this;
    }

    /** Prints the command's own events and returns the exit code. */
    public int begin(AnswerBody answer) {
        answer.events().forEach(event -> tell(first(answer), event));
        return ExitCode.DONE;
    }

    /** Follows the operation for at most {@code timeout} and returns the exit code. */
    public int follow(ClusterName cluster, AnswerBody answer, Duration timeout) {
        if (answer.operation().isPresent()) {
            shell.rest(FIRST_REST);
        }
        return followUntil(cluster, answer, timeout, shell.deadline(timeout));
    }

    /** As {@link #follow}, without the first pause: for one of several waits that share {@code timeout}, which ends at {@code giveUpAt}. */
    public int followUntil(ClusterName cluster, AnswerBody answer, Duration timeout, long giveUpAt) {
        if (answer.operation().isEmpty()) {
            return begin(answer);
        }
        begin(answer);
        var started = first(answer);
        var operation = new OperationId(answer.operation().get());
        var standing = new Standing(server, cluster);
        var atOnce = answer.events().stream()
                .flatMap(event -> endOf(operation, event).stream())
                .findFirst();
        if (atOnce.isPresent()) {
            return exitCode(atOnce.get(), standing);
        }
        var retry = new ServerRetry(shell);
        var next = answer.sequence() + 1;
        var lookAt = shell.deadline(LOOK);
        progressAt = shell.deadline(PROGRESS);
        while (true) {
            var blockedBy = Optional.<String>empty();
            if (shell.isPast(lookAt)) {
                var running = retry.ask(() -> standing.running(operation.value()));
                running.ifPresent(this::tellProgress);
                blockedBy = running.flatMap(OperationsBody.Running::blockedBy);
                lookAt = shell.deadline(LOOK);
            }
            // After that look, so that an end in between counts.
            var path = Paths.events(cluster, next);
            var page = retry.ask(() -> server.get(path, EventsBody.class));
            for (var event : page.events()) {
                tell(started, event);
                var end = endOf(operation, event);
                if (end.isPresent()) {
                    return exitCode(end.get(), standing);
                }
            }
            if (blockedBy.isPresent()) {
                throw standing.unfinished(
                        "operation %s is blocked: %s".formatted(operation, blockedBy.get()), operation.value());
            }
            if (shell.isPast(giveUpAt)) {
                throw standing.unfinished(Standing.timedOut(operation.value(), timeout), operation.value());
            }
            next = page.next();
            shell.rest(POLL);
        }
    }

    private void tellProgress(OperationsBody.Running running) {
        if (showsProgress && shell.isPast(progressAt) && !running.waitsFor().equals(lastProgress)) {
            lastProgress = running.waitsFor();
            progressAt = shell.deadline(PROGRESS);
            shell.say("%13swaiting for %s".formatted("", lastProgress));
        }
    }

    /** {@code answer} with all events that have been printed. */
    AnswerBody soFar(AnswerBody answer) {
        return new AnswerBody(
                answer.operation(),
                answer.sequence(),
                List.copyOf(told),
                Optional.empty(),
                answer.destroys(),
                answer.plans());
    }

    private Optional<OperationEnd> endOf(OperationId operation, JsonNode event) {
        return EventBody.read(event)
                .flatMap(known -> OperationEnd.of(operation, known)
                        .map(end -> mayFail.test(operation) ? OperationEnd.ofAbort(known) : end));
    }

    private static int exitCode(OperationEnd end, Standing standing) {
        return switch (end) {
            case OperationEnd.Done done -> ExitCode.DONE;
            case OperationEnd.Failed failed -> throw CliFailure.failed(failed.reason() + standing.members());
        };
    }

    private void tell(Instant started, JsonNode event) {
        told.add(event);
        var since = Duration.between(started, time(event));
        printer.print(String.format(Locale.ROOT, "%+9.3f s  ", since.toNanos() / 1e9), event);
    }

    private static Instant first(AnswerBody answer) {
        return answer.events().stream().findFirst().map(OperationFollower::time).orElse(Instant.EPOCH);
    }

    private static Instant time(JsonNode event) {
        return Instant.parse(event.path("at").asText());
    }

    /** Prints the plan or the result of a command that starts no operation. */
    public static void tellAtOnce(PlannedCommand command, ServerClient server, ClusterName cluster, AnswerBody answer) {
        var output = new MaintenanceOutput(
                command.shell(), cluster, command.format().isJson(), command.isDryRun(), "it is done already");
        if (command.isDryRun()) {
            output.plan(answer);
        } else {
            new OperationFollower(server, command.forText()).begin(answer);
            output.result(answer, true);
        }
    }
}
