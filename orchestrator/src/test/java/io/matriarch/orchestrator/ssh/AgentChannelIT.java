package io.matriarch.orchestrator.ssh;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.etcd.runtime.Pause;
import io.matriarch.orchestrator.ssh.AgentChannel.Inbound;
import io.matriarch.orchestrator.testing.TestSshd;
import io.matriarch.protocol.agent.FromAgent;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import net.schmizz.sshj.connection.channel.Channel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Through a real sshd, to a socket on which the test plays the agent. */
@Timeout(60)
class AgentChannelIT {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Duration NEVER = Duration.ofDays(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final BlockingQueue<FromAgent> received = new LinkedBlockingQueue<>();
    private TestSshd sshd;
    private SshSession session;
    private SocketChannel agent;
    private Channel socket;
    private AgentChannel channel;

    @BeforeEach
    void start() throws Exception {
        sshd = TestSshd.start();
        connect();
    }

    /** Without keepalives: sshj fails a write that waits for a key exchange if the next one begins before the writer wakes. */
    private void connect() throws Exception {
        var settings = new SshSettings(
                sshd.user(),
                sshd.port(),
                sshd.identityFile(),
                sshd.knownHostsFile(),
                LIMIT,
                NEVER,
                LIMIT,
                NEVER,
                SshAccess.PLAIN);
        var route = new SshRoute(TestSshd.ADDRESS, sshd.port(), sshd.user(), List.of());
        session = SshSession.connect(settings, route, threads);
        var path = sshd.nodes().resolve("agent.sock");
        try (var server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(path));
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw-rw-"));
            var opened = (SshSession.Opening.Opened) session.openSocket(path.toString());
            socket = opened.channel();
            channel = new AgentChannel(socket, threads);
            agent = server.accept();
        }
        Files.delete(path);
    }

    @AfterEach
    void close() throws IOException {
        agent.close();
        session.close();
        threads.shutdownNow();
        sshd.close();
    }

    @Test
    void deliversSeveralWindowsOfSplitLinesInOrderWhileKeysChange() throws Exception {
        agent.close();
        session.close();
        sshd.kill();
        var configuration = sshd.identityFile().resolveSibling("sshd.conf");
        Files.writeString(configuration, "RekeyLimit 256K\n", StandardOpenOption.APPEND);
        sshd.launch();
        connect();
        var end = listening();
        var random = new Random(1);
        var texts = random.ints(150, 1, 100_000).mapToObj("x"::repeat).toList();

        for (var text : texts) {
            var line = line(text);
            var split = random.nextInt(line.length());
            write(line.substring(0, split));
            write(line.substring(split));
        }
        agent.close();

        assertThat(end.get()).isEqualTo(new Inbound.Ended("the agent closed the channel"));
        assertThat(received)
                .containsExactlyElementsOf(
                        texts.stream().map(AgentChannelIT::message).toList());
    }

    @Test
    void deliversWhatArrivedBeforeItListened() throws Exception {
        write(line("first") + line("second"));
        assertThat(channel.receive()).isEqualTo(new Inbound.Received(message("first")));

        var _ = threads.submit(() -> channel.listen(received::add));

        assertThat(received.take()).isEqualTo(message("second"));
    }

    @Test
    void deliversNothingAfterAnInvalidLine() throws Exception {
        var end = listening();

        write("nonsense\n" + line("later"));

        assertThat(end.get()).isInstanceOf(Inbound.Ended.class).asString().contains("invalid message");
        assertThat(received).isEmpty();
    }

    @Test
    void endsAtALineThatIsTooLong() throws Exception {
        var end = listening();

        write("x".repeat(AgentLines.LONGEST + 1));

        assertThat(end.get()).isInstanceOf(Inbound.Ended.class).asString().contains("longer than");
    }

    @Test
    void endsWhenTheConnectionBreaks() throws Exception {
        var end = listening();

        sshd.cutConnections();

        assertThat(end.get()).isInstanceOf(Inbound.Broken.class);
    }

    @Test
    void endsWhenItsSessionIsClosed() throws Exception {
        var end = listening();

        session.close();

        assertThat(end.get()).isInstanceOf(Inbound.Broken.class);
    }

    @Test
    void endsWhenTheConnectionBreaksUnderABlockedWriter() throws Exception {
        var end = listening();
        var writer = threads.submit(() -> {
            socket.getOutputStream().write(new byte[16 << 20]);
            return true;
        });
        Eventually.within(LIMIT, () -> socket.getRemoteWinSize() == 0);

        sshd.cutConnections();

        assertThat(end.get()).isInstanceOf(Inbound.Broken.class);
        writer.cancel(true);
    }

    @Test
    void anErrorOfTheListenerEndsTheListeningAndNotTheConnection() throws Exception {
        var end = threads.submit(() -> channel.listen(_ -> {
            if (Thread.currentThread().getName().startsWith("sshj-Reader")) {
                throw new LinkageError("a bug");
            }
        }));

        while (!end.isDone()) {
            write(line("any"));
            Pause.real().pause(Duration.ofMillis(10));
        }

        assertThatThrownBy(end::get).hasRootCauseMessage("a bug");
        assertThat(session.feed("true", List.of(), new byte[0]).succeeded()).isTrue();
    }

    private Future<Inbound.End> listening() throws Exception {
        var end = threads.submit(() -> channel.listen(received::add));
        write(line("ready"));
        assertThat(received.take()).isEqualTo(message("ready"));
        return end;
    }

    private void write(String text) throws IOException {
        agent.write(StandardCharsets.UTF_8.encode(text));
    }

    private static String line(String text) {
        return ProtocolJson.write(message(text)) + "\n";
    }

    private static FromAgent message(String text) {
        return new FromAgent.Rejected(Optional.empty(), text);
    }
}
