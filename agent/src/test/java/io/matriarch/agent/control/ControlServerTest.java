package io.matriarch.agent.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.rules.TestChannel;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.state.Input;
import io.matriarch.etcd.json.ProtocolJson;
import io.matriarch.protocol.agent.FromAgent;
import io.matriarch.protocol.agent.ReportDeltas;
import io.matriarch.protocol.agent.ToAgent;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlServerTest {

    private static final FromAgent.Welcome WELCOME =
            new FromAgent.Welcome(ToAgent.PROTOCOL_VERSION, "build", AgentWorld.SELF, 1);

    private final Path directory;

    private final LinkedBlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
    private final ControlServer server;

    ControlServerTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        server = ControlServer.start(directory.resolve("agent.sock"), WELCOME, inputs::add);
    }

    @AfterEach
    void close() throws IOException {
        server.close();
    }

    private Path socket() {
        return directory.resolve("agent.sock");
    }

    private Input nextInput() throws InterruptedException {
        return Optional.ofNullable(inputs.poll(10, TimeUnit.SECONDS)).orElseThrow();
    }

    @Test
    void welcomesWhoSaysHelloAndPassesOnWhatFollows() throws Exception {
        try (var channel = TestChannel.open(socket())) {
            channel.hello().say(new ToAgent.RequestReport());
            assertThat(channel.next()).contains(WELCOME);
            assertThat(nextInput()).isEqualTo(new Input.ChannelOpened(1));
            assertThat(nextInput()).isEqualTo(new Input.Received(1, new ToAgent.RequestReport()));
        }
        assertThat(nextInput()).isEqualTo(new Input.ChannelClosed(1));
    }

    @Test
    void sendsDeltasOnlyToAnOrchestratorThatAsksForItsFormat() throws Exception {
        var report =
                new FromAgent.Reported(new AgentWorld().attached().settles().report());
        for (var format : List.of(0, ReportDeltas.FORMAT, ReportDeltas.FORMAT + 1)) {
            try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket()))) {
                var hello = new ToAgent.Hello(1, "a test", Optional.of(format).filter(asked -> asked > 0));
                channel.write(StandardCharsets.UTF_8.encode(ProtocolJson.write(hello) + "\n"));
                assertThat(nextInput()).isInstanceOf(Input.ChannelOpened.class);
                server.broadcast(report);
                server.broadcast(report);

                var lines = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
                assertThat(List.of(lines.readLine(), lines.readLine())).allMatch(line -> line.startsWith("{"));
                assertThat(lines.readLine()).startsWith(format == ReportDeltas.FORMAT ? "+" : "{");
            }
            assertThat(nextInput()).isInstanceOf(Input.ChannelClosed.class);
        }
    }

    @Test
    void hangsUpOnAnotherVersionAndSaysWhy() throws Exception {
        try (var channel = TestChannel.open(socket())) {
            channel.say(new ToAgent.Hello(99, "a test"));
            assertThat(channel.next().orElseThrow())
                    .isInstanceOfSatisfying(
                            FromAgent.Rejected.class,
                            rejected -> assertThat(rejected.reason()).contains("99"));
            assertThat(channel.next()).isEmpty();
        }
        assertThat(inputs).isEmpty();
    }

    @Test
    void acceptsNothingBeforeHello() throws Exception {
        try (var channel = TestChannel.open(socket())) {
            channel.say(new ToAgent.RequestReport());
            assertThat(channel.next())
                    .contains(new FromAgent.Rejected(Optional.empty(), "the first message must be Hello"));
            channel.hello();
            assertThat(channel.next()).contains(WELCOME);
        }
    }

    @Test
    void refusesABadLineAndGoesOn() throws Exception {
        try (var channel = TestChannel.open(socket())) {
            channel.hello()
                    .say("this is not JSON\n")
                    .say("{\"type\":\"nonsense\"}\n")
                    .say("[]\n\n")
                    .say("{\"type\":\"perform\",\"operation\":\"op-1\",\"epoch\":1,\"work\":\"RESTORE\"}\n");
            assertThat(channel.next()).contains(WELCOME);
            for (var i = 0; i < 4; i++) {
                assertThat(channel.next().orElseThrow()).isInstanceOf(FromAgent.Rejected.class);
            }
            channel.say(new ToAgent.RequestReport());
            assertThat(nextInput()).isEqualTo(new Input.ChannelOpened(1));
            assertThat(nextInput()).isEqualTo(new Input.Received(1, new ToAgent.RequestReport()));
        }
    }

    @Test
    void refusesALineWithoutEndAndGoesOn() throws Exception {
        try (var channel = TestChannel.open(socket())) {
            channel.hello().say("x".repeat(3 << 20)).say("\n").say(new ToAgent.RequestReport());
            assertThat(channel.next()).contains(WELCOME);
            assertThat(channel.next().orElseThrow()).isInstanceOf(FromAgent.Rejected.class);
            assertThat(nextInput()).isEqualTo(new Input.ChannelOpened(1));
            assertThat(nextInput()).isEqualTo(new Input.Received(1, new ToAgent.RequestReport()));
        }
    }

    @Test
    void hearsAnOrchestratorOnItsLatestChannelOnly() throws Exception {
        try (var one = TestChannel.open(socket());
                var two = TestChannel.open(socket())) {
            assertThat(one.hello().next()).contains(WELCOME);
            assertThat(nextInput()).isEqualTo(new Input.ChannelOpened(1));
            assertThat(two.hello().next()).contains(WELCOME);
            assertThat(one.next()).isEmpty();
            assertThat(List.of(nextInput(), nextInput()))
                    .containsExactlyInAnyOrder(new Input.ChannelOpened(2), new Input.ChannelClosed(1));
            two.say(new ToAgent.RequestReport());
            assertThat(nextInput()).isEqualTo(new Input.Received(2, new ToAgent.RequestReport()));
        }
    }

    @Test
    void tellsAllChannelsAndAnswersOne() throws Exception {
        try (var one = TestChannel.open(socket());
                var two = TestChannel.open(socket())) {
            one.hello();
            assertThat(one.next()).contains(WELCOME);
            var first = nextInput();
            two.helloFrom("another");
            assertThat(two.next()).contains(WELCOME);
            nextInput();
            var all = new FromAgent.Rejected(Optional.empty(), "all");
            var single = new FromAgent.Rejected(Optional.empty(), "one");
            server.send(((Input.ChannelOpened) first).channel(), single);
            server.broadcast(all);
            assertThat(one.next()).contains(single);
            assertThat(one.next()).contains(all);
            assertThat(two.next()).contains(all);
        }
    }
}
