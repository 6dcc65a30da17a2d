package io.matriarch.orchestrator.ssh;

import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.protocol.postgres.Secret;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An SSH connection that runs shell scripts on one host, for commands that set hosts up or check them. Calls block. */
public final class ShellSession implements AutoCloseable {

    /** Takes the script from standard input, so that it does not fill sudo's log, and gives its commands none to read. */
    private static final String RUN = "script=$(cat) && exec sh -c \"$script\" sh \"$@\" </dev/null";

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration KEEPALIVE = Duration.ofSeconds(10);

    private final SshSession session;
    private final ExecutorService threads;

    /** Where and as whom to log in. */
    public record Login(String user, String host, int port) {
        @Override
        public String toString() {
            return "%s@%s port %d".formatted(user, host, port);
        }
    }

    /** The outcome of a login. */
    public sealed interface Connection {
        record Opened(ShellSession session) implements Connection {}

        /** The host key, the login or sudo was refused. */
        record Refused(String why) implements Connection {}

        record Unreachable(String why) implements Connection {}
    }

    /** The outcome of a script. */
    public sealed interface Outcome {
        record Succeeded(String output) implements Outcome {}

        /** The script failed, timed out or lost its connection; it may have done part of its work. */
        record Failed(String why) implements Outcome {}
    }

    private ShellSession(SshSession session, ExecutorService threads) {
        this.session = session;
        this.threads = threads;
    }

    /**
     * Verifies the host key, which may also be recorded under one of {@code aliases}, and logs in.
     *
     * @param settings scripts run as its user, through {@code sudo -n} if the login is another one
     * @param scriptTimeout for each script
     */
    public static Connection open(SshSettings settings, Login login, List<String> aliases, Duration scriptTimeout) {
        var threads = Executors.newVirtualThreadPerTaskExecutor();
        var timed = settings.with()
                .connectTimeout(CONNECT_TIMEOUT)
                .callTimeout(scriptTimeout)
                .helloTimeout(scriptTimeout)
                .keepAliveEvery(KEEPALIVE)
                .build();
        try {
            var route = new SshRoute(login.host(), login.port(), login.user(), aliases);
            return new Connection.Opened(new ShellSession(SshSession.connect(timed, route, threads), threads));
        } catch (SshFailure failure) {
            threads.shutdownNow();
            return failure.reach() == Reach.REFUSED
                    ? new Connection.Refused(failure.why())
                    : new Connection.Unreachable(failure.why());
        }
    }

    /** Runs a script with {@code sh}. The arguments are visible in the host's process list. */
    public Outcome run(String script, List<String> arguments) {
        return feed(RUN, arguments, new Secret(script));
    }

    /** Runs a short script that reads {@code input} from its standard input, which appears in no process list. */
    public Outcome feed(String script, List<String> arguments, Secret input) {
        try {
            var answer = session.feed(script, arguments, input.value().getBytes(StandardCharsets.UTF_8));
            return answer.succeeded() ? new Outcome.Succeeded(answer.stdout()) : new Outcome.Failed(answer.error());
        } catch (SshFailure failure) {
            return new Outcome.Failed(failure.why());
        }
    }

    @Override
    public void close() {
        session.close();
        threads.shutdownNow();
    }
}
