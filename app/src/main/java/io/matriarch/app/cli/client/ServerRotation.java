package io.matriarch.app.cli.client;

import io.matriarch.app.cli.shell.CliFailure;
import io.matriarch.app.cli.shell.Shell;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Sends a request to several orchestrators in turn until one responds, starting with the one that responded last. */
final class ServerRotation {

    /** From the first failure. A takeover needs half of it. */
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(250);
    private static final Duration BETWEEN_PROBES = Duration.ofSeconds(1);
    private static final Duration PROBE = Duration.ofSeconds(2);

    /** The result of a request to one orchestrator. */
    sealed interface Attempt<T> {
        record Responded<T>(T value) implements Attempt<T> {}

        /** Another orchestrator may do better. */
        record Failed<T>(Reason reason, CliFailure failure) implements Attempt<T> {}
    }

    /** Why an attempt failed. */
    enum Reason {
        NOT_CONNECTED,
        NOT_READY,
        OUTCOME_UNKNOWN
    }

    private final List<URI> servers;
    private final Shell shell;
    private final BiPredicate<URI, Duration> isAlive;
    private int current;

    /** @param isAlive whether a server responds to a health check within the given time */
    ServerRotation(List<URI> servers, Shell shell, BiPredicate<URI, Duration> isAlive) {
        this.servers = List.copyOf(servers);
        this.shell = shell;
        this.isAlive = isAlive;
    }

    /**
     * @param request may reach more than one server, so a command needs an idempotency key
     * @throws CliFailure at once when no server accepts a connection, otherwise when none has responded for 30 s
     */
    <T> T send(Function<URI, Attempt<T>> request) {
        var failures = new LinkedHashMap<URI, Attempt.Failed<T>>();
        var giveUpAt = OptionalLong.empty();
        for (var round = 1; ; round++) {
            for (var attempt = 0; attempt < servers.size(); attempt++) {
                var server = servers.get(current);
                // Longer in each round, in case all of them are only slow.
                switch (whileAlive(server, PROBE.multipliedBy(Math.min(round, 3)), request)) {
                    case Attempt.Responded<T>(var value) -> {
                        return value;
                    }
                    case Attempt.Failed<T> failed ->
                        failures.merge(
                                server, failed, (old, now) -> old.reason().compareTo(now.reason()) > 0 ? old : now);
                }
                current = (current + 1) % servers.size();
                giveUpAt = giveUpAt.isPresent() ? giveUpAt : OptionalLong.of(shell.deadline(LIMIT));
            }
            if (failures.values().stream().allMatch(failed -> failed.reason() == Reason.NOT_CONNECTED)
                    || shell.isPast(giveUpAt.orElseThrow())) {
                throw summary(failures);
            }
            shell.rest(BETWEEN_ROUNDS);
        }
    }

    /** The kernel of a frozen server still accepts the request, and a valid response may take minutes; so no timeout can tell. */
    private <T> Attempt<T> whileAlive(URI server, Duration probe, Function<URI, Attempt<T>> request) {
        var task = new FutureTask<>(() -> request.apply(server));
        Thread.ofVirtual().name("request").start(task);
        while (true) {
            try {
                return task.get(BETWEEN_PROBES.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException running) {
                // Interrupting a virtual thread closes the socket that it waits on.
                if (!isAlive.test(server, probe) && task.cancel(true)) {
                    return new Attempt.Failed<>(
                            Reason.OUTCOME_UNKNOWN,
                            CliFailure.unreachable(
                                    "%s does not respond; the outcome is unknown, check matriarch events before retrying"
                                            .formatted(server)));
                }
            } catch (ExecutionException failed) {
                throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw CliFailure.failed("interrupted");
            }
        }
    }

    private static <T> CliFailure summary(Map<URI, Attempt.Failed<T>> failures) {
        return CliFailure.unreachable(failures.entrySet().stream()
                .map(each -> switch (each.getValue().reason()) {
                    case NOT_CONNECTED -> "cannot connect to " + each.getKey();
                    case NOT_READY ->
                        each.getKey() + ": " + each.getValue().failure().sentence();
                    case OUTCOME_UNKNOWN -> each.getValue().failure().sentence();
                })
                .collect(Collectors.joining(
                        "\n  ", "no server in %s is available:\n  ".formatted(ServerClient.URL), "")));
    }
}
