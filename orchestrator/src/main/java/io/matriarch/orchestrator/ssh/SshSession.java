package io.matriarch.orchestrator.ssh;

import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.node.NodeConnector.Reach;
import io.matriarch.protocol.id.NodeAddress;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import jdk.net.ExtendedSocketOptions;
import net.schmizz.sshj.DefaultConfig;
import net.schmizz.sshj.SSHClient;
import net.schmizz.sshj.common.LoggerFactory;
import net.schmizz.sshj.connection.channel.Channel;
import net.schmizz.sshj.connection.channel.OpenFailException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** One SSH connection to one node. Calls block, each for a bounded time; closing it from another thread ends them. */
final class SshSession implements AutoCloseable {

    private static final int UPLOAD_CHUNK_BYTES = 32 * 1024;
    private static final Duration UPLOAD_STALL = Duration.ofMinutes(2);

    /** sshj also throws every error that it would log, and the caller reports those. */
    static final LoggerFactory NO_LOGGING = new LoggerFactory() {
        @Override
        public Logger getLogger(String name) {
            return NOPLogger.NOP_LOGGER;
        }

        @Override
        public Logger getLogger(Class<?> type) {
            return NOPLogger.NOP_LOGGER;
        }
    };

    /** Shared, because making one tries out every cipher. */
    private static final DefaultConfig CONFIG = config();

    private final AtomicLong received = new AtomicLong();
    private final SshSettings settings;
    private final SshRoute route;
    private final ExecutorService threads;
    private final SSHClient client;

    /** Holds the socket: the connection to the jump host, if there is one, else {@link #client}. */
    private final SSHClient outer;

    private SshSession(SshSettings settings, SshRoute route, ExecutorService threads) {
        this.settings = settings;
        this.route = route;
        this.threads = threads;
        this.client = new SSHClient(CONFIG);
        this.outer = settings.access().jumpHost().isPresent() ? new SSHClient(CONFIG) : client;
    }

    /** Connects, verifies the host's key and logs in. */
    static SshSession connect(SshSettings settings, SshRoute route, ExecutorService threads) throws SshFailure {
        var trusted = TrustedHosts.readFrom(settings.knownHostsFile()).withAliases(route.host(), route.aliases());
        if (!Files.isReadable(settings.identityFile())
                && settings.access().agentSocket().isEmpty()) {
            throw new SshFailure(Reach.REFUSED, "the identity file " + settings.identityFile() + " cannot be read");
        }
        var session = new SshSession(settings, route, threads);
        var connected = false;
        try {
            session.within(settings.connectTimeout(), "connecting to " + route.endpoint(), () -> {
                session.establish(trusted);
                return session;
            });
            session.checkSudo();
            connected = true;
            return session;
        } catch (SshFailure failure) {
            if (trusted.refusal().isPresent()) {
                throw new SshFailure(Reach.REFUSED, trusted.refusal().get(), failure);
            }
            throw failure;
        } finally {
            if (!connected) {
                session.close();
            }
        }
    }

    private void establish(TrustedHosts trusted) throws IOException, SshFailure {
        prepare(client, trusted);
        if (settings.access().jumpHost().orElse(null) instanceof SshAccess.JumpHost(var user, var host, var port)) {
            prepare(outer, trusted);
            outer.connect(host, port);
            enableTcpKeepalive(outer.getSocket());
            SshLogin.authenticate(
                    outer, user.orElse(settings.user()), "the jump host %s port %d".formatted(host, port), settings);
            client.connectVia(outer.newDirectConnection(route.host(), route.port()));
        } else {
            client.connect(route.host(), route.port());
            enableTcpKeepalive(client.getSocket());
        }
        SshLogin.authenticate(client, route.login(), route.endpoint(), settings);
        Stream.of(client, outer)
                .distinct()
                .forEach(
                        hop -> threads.execute(new Keepalives(hop, settings.keepAliveEvery(), received, Pause.real())));
    }

    private void prepare(SSHClient hop, TrustedHosts trusted) {
        hop.addHostKeyVerifier(trusted);
        hop.setConnectTimeout(Math.toIntExact(settings.connectTimeout().toMillis()));
        hop.getTransport()
                .setTimeoutMs(Math.toIntExact(settings.connectTimeout().toMillis()));
        hop.getConnection().setTimeoutMs(Math.toIntExact(settings.callTimeout().toMillis()));
    }

    /** The agent has sent something, so the connection needs no keepalive. */
    void noteReceived() {
        received.incrementAndGet();
    }

    private void checkSudo() throws SshFailure {
        if (isAdminLogin()) {
            var answer = execute(command(List.of("true")), new byte[0], settings.callTimeout());
            if (!answer.succeeded()) {
                throw new SshFailure(
                        Reach.REFUSED,
                        "%s on %s cannot sudo to %s without a password: %s"
                                .formatted(route.login(), route.endpoint(), settings.user(), answer.error()));
            }
        }
    }

    private boolean isAdminLogin() {
        return !route.login().equals(settings.user());
    }

    /** The command line that runs {@code words} as the user of PostgreSQL. A host where root logs in may have no sudo. */
    private String command(List<String> words) {
        var switching =
                "cd / && if command -v sudo >/dev/null; then exec sudo -n -H -u \"$0\" -- \"$@\"; else exec runuser -u \"$0\" -- \"$@\"; fi";
        var prefix = isAdminLogin() ? Stream.of("sh", "-c", switching, settings.user()) : Stream.<String>empty();
        return OutputStart.marking(
                Stream.concat(prefix, words.stream()).map(SshSession::quoted).collect(Collectors.joining(" ")));
    }

    SshRoute route() {
        return route;
    }

    /** The address of the node's sshd; empty behind a jump host. */
    Optional<NodeAddress> peer() {
        return Optional.ofNullable(client.getSocket())
                .map(Socket::getInetAddress)
                .map(address -> new NodeAddress(address.getHostAddress().replaceFirst("%.*", "")));
    }

    /** Whether the jump host gets a TCP handshake with the node answered; empty if the jump host itself does not answer. */
    Optional<Boolean> probeFromJumpHost(int port, Duration timeout) {
        var handshake = threads.submit(() -> {
            try {
                outer.newDirectConnection(route.host(), port).close();
                return true;
            } catch (OpenFailException failed) {
                // A reset, or a jump host that forwards to the SSH port only: no sign of a lost host.
                return !String.valueOf(failed.getMessage()).matches("(?is).*(no route|unreachable|timed out).*");
            }
        });
        try {
            var echo = outer.getConnection().sendGlobalRequest("keepalive@openssh.com", true, new byte[0]);
            try {
                return Optional.of(handshake.get(timeout.toMillis(), TimeUnit.MILLISECONDS));
            } catch (TimeoutException late) {
                return Optional.of(false).filter(_ -> echo.isFulfilled());
            }
        } catch (IOException | ExecutionException broken) {
            return Optional.empty();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    /** TCP keepalive in addition to SSH's, which also ends a connection on which nothing is being sent. */
    private static void enableTcpKeepalive(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setKeepAlive(true);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, 2);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, 1);
        socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, 3);
    }

    /** Runs a script with {@code sh}; arguments may hold anything but secrets. */
    ScriptOutput run(RemoteScript script, Duration timeout, List<String> arguments) throws SshFailure {
        var command = command(
                Stream.concat(Stream.of("sh", "-s", "--"), arguments.stream()).toList());
        return execute(command, script.text().getBytes(StandardCharsets.UTF_8), timeout);
    }

    /** Runs a small script that reads {@code input}, which no other user can see. */
    ScriptOutput feed(String script, List<String> arguments, byte[] input) throws SshFailure {
        return feed(script, arguments, input, settings.callTimeout());
    }

    ScriptOutput feed(String script, List<String> arguments, byte[] input, Duration timeout) throws SshFailure {
        var command = command(Stream.concat(Stream.of("sh", "-c", script, "sh"), arguments.stream())
                .toList());
        return execute(command, input, timeout);
    }

    private ScriptOutput execute(String command, byte[] input, Duration timeout) throws SshFailure {
        return within(timeout, "a script on " + route.endpoint(), () -> {
            try (var session = client.startSession();
                    var running = session.exec(command)) {
                try (var stdin = running.getOutputStream()) {
                    // A command that reads nothing may have ended, and sshj then refuses even an empty write.
                    if (input.length > 0) {
                        stdin.write(input);
                        stdin.flush(); // See upload.
                    }
                }
                var stdout = OutputStart.after(text(running.getInputStream()));
                var stderr = text(running.getErrorStream());
                running.join();
                return new ScriptOutput(Optional.ofNullable(running.getExitStatus()), stdout, stderr);
            }
        });
    }

    /**
     * Copies a file, with no limit while it makes progress; {@code sent} receives the bytes sent so far. It does not
     * use SFTP, which cannot sudo.
     */
    void upload(Path local, String remote, LongConsumer sent) throws SshFailure {
        var what = "uploading to " + remote + " on " + route.endpoint();
        try (var session = client.startSession();
                var running = session.exec(
                        command(List.of("sh", "-c", "umask 077; cat >\"$0\" || { rm -f \"$0\"; exit 1; }", remote)));
                var in = Files.newInputStream(local)) {
            try (var out = running.getOutputStream()) {
                var chunk = new byte[UPLOAD_CHUNK_BYTES];
                var total = 0L;
                for (var read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                    var length = read;
                    within(UPLOAD_STALL, what, () -> {
                        out.write(chunk, 0, length);
                        return length;
                    });
                    total += read;
                    sent.accept(total);
                }
                // sshj's close() drops the last packet if the host's window is closed; flush() waits.
                within(UPLOAD_STALL, what, () -> {
                    out.flush();
                    return 0;
                });
            }
            running.join(settings.callTimeout().toMillis(), TimeUnit.MILLISECONDS);
            if (!Integer.valueOf(0).equals(running.getExitStatus())) {
                throw new SshFailure(
                        Reach.AGENT_UNREACHABLE,
                        what + " failed: " + text(running.getErrorStream()).strip());
            }
        } catch (IOException failed) {
            throw translated(what, failed);
        }
    }

    /** The result of opening a Unix socket. */
    sealed interface Opening {
        record Opened(Channel channel) implements Opening {}

        /** No process listens there, or sshd may not forward to it. */
        record NotOpened(String why) implements Opening {}
    }

    /** A channel to a unix socket. */
    Opening openSocket(String path) throws SshFailure {
        var channel = new UnixSocketChannel(client.getConnection(), path);
        try {
            channel.open();
            return new Opening.Opened(channel);
        } catch (OpenFailException refused) {
            return new Opening.NotOpened("sshd cannot open %s: %s".formatted(path, refused.getMessage()));
        } catch (IOException failed) {
            throw translated("opening " + path + " on " + route.endpoint(), failed);
        }
    }

    /** Whether an empty line arrives in time. The kernel also accepts connections for a process that is frozen. */
    boolean isGreeted(Channel channel, Duration timeout) {
        var first = threads.submit(() -> channel.getInputStream().read());
        try {
            return first.get(timeout.toMillis(), TimeUnit.MILLISECONDS) == '\n';
        } catch (TimeoutException | ExecutionException silent) {
            return false;
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** A channel through {@code relay}, a command that prints an empty line once it is connected. */
    Opening openRelay(List<String> relay) throws SshFailure {
        return within(settings.callTimeout(), "starting the relay on " + route.endpoint(), () -> {
            var running = client.startSession().exec(command(relay));
            OutputStart.skip(running.getInputStream());
            if (running.getInputStream().read() == '\n') {
                return new Opening.Opened(running);
            }
            try (running) {
                return new Opening.NotOpened("the relay to its socket failed: "
                        + text(running.getErrorStream()).lines().findFirst().orElse(""));
            }
        });
    }

    @Override
    public void close() {
        try {
            client.disconnect();
            outer.disconnect();
        } catch (IOException alreadyGone) {
            abort();
        }
    }

    /** Closes the socket without a disconnect message, because the other side may have stopped reading. */
    private void abort() {
        try {
            var socket = outer.getSocket();
            if (socket != null) {
                socket.close();
            }
        } catch (IOException alreadyGone) {
            // It is closed either way.
        }
    }

    /** A timeout closes the session. */
    <T> T within(Duration timeout, String what, Callable<T> work) throws SshFailure {
        var running = threads.submit(work);
        try {
            return running.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            var reach = reach();
            abort();
            throw new SshFailure(reach, what + " took longer than " + timeout.toMillis() + " ms", late);
        } catch (ExecutionException failed) {
            throw translated(what, failed.getCause());
        } catch (InterruptedException stopping) {
            abort();
            Thread.currentThread().interrupt();
            throw new SshFailure(reach(), what + " was interrupted", stopping);
        }
    }

    private SshFailure translated(String what, @Nullable Throwable cause) {
        return switch (cause) {
            case SshFailure known -> known;
            case null -> new SshFailure(reach(), what + " failed");
            default -> {
                var message = cause.getMessage();
                var why = message == null ? cause.getClass().getSimpleName() : message;
                yield new SshFailure(reach(), what + " failed: " + why, cause);
            }
        };
    }

    private Reach reach() {
        return client.isConnected() && client.isAuthenticated() ? Reach.AGENT_UNREACHABLE : Reach.HOST_UNREACHABLE;
    }

    private static String text(InputStream in) throws IOException {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }

    /** Quotes one word for any POSIX shell. */
    static String quoted(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    private static DefaultConfig config() {
        var config = new DefaultConfig();
        config.setLoggerFactory(NO_LOGGING);
        return config;
    }
}
