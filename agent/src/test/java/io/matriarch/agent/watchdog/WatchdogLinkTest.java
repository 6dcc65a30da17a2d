package io.matriarch.agent.watchdog;

import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.deadman.WatchdogConnection;
import io.matriarch.agent.deadman.WatchdogDeadline;
import io.matriarch.agent.state.AgentProcesses;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.Waiting;
import io.matriarch.core.testing.Eventually;
import io.matriarch.core.time.Ticker;
import io.matriarch.etcd.runtime.Pause;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real deadmen, and nothing that they could kill. */
class WatchdogLinkTest {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private final Waiting waiting = new Waiting(Ticker.system(), Pause.real());
    private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
    private WatchdogProcess process;

    @BeforeEach
    void begin(@TempDir Path home) throws IOException {
        Files.createDirectory(home.resolve("agent"));
        process = new WatchdogProcess(home.resolve("agent/deadman.sock"), home.resolve("data"), home.resolve("agent"));
    }

    @AfterEach
    void end() {
        process.killAll(waiting);
    }

    private WatchdogLink link() {
        return new WatchdogLink(process, waiting);
    }

    private long in(Duration time) {
        return waiting.ticker().nanos() + time.toNanos();
    }

    private Optional<WatchdogConnection.Greeting> deadman() {
        try (var wire = new WatchdogConnection(SocketChannel.open(UnixDomainSocketAddress.of(process.socket())))) {
            return wire.greeting();
        } catch (IOException nobody) {
            return Optional.empty();
        }
    }

    @Test
    void startsADeadmanWhenThereIsNoneAndHearsItAcknowledge() {
        try (var link = link()) {
            assertThat(link.begin(acknowledged::add)).isEqualTo(new WatchdogDeadline.NoWatchdog());
            var until = in(Duration.ofMinutes(1));
            link.update(new WatchdogDeadline.Armed(until));
            Eventually.within(LIMIT, () -> acknowledged.contains(until));
            assertThat(deadman().orElseThrow().deadline()).isEqualTo(new WatchdogDeadline.Armed(until));
        }
    }

    @Test
    void theNextAgentIsToldWhatWasLeft() {
        var until = in(Duration.ofMinutes(1));
        try (var link = link()) {
            link.begin(acknowledged::add);
            link.update(new WatchdogDeadline.Armed(until));
            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
        }
        try (var next = link()) {
            assertThat(next.begin(acknowledged::add)).isEqualTo(new WatchdogDeadline.Armed(until));
        }
    }

    @Test
    void anotherIsToldTheSameWhenItIsKilledOrFrozen() throws Exception {
        try (var link = link()) {
            link.begin(acknowledged::add);
            link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
            for (var signal : List.of("KILL", "STOP")) {
                var before = deadman().orElseThrow().processId();
                AgentProcesses.Agent.signal(before, signal);
                Eventually.within(LIMIT, () -> {
                    // As an agent does, which does not wait for answers.
                    link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
                    return !Processes.isAlive(before);
                });
                // What the old one said before it died does not count.
                acknowledged.clear();
                Eventually.within(LIMIT, () -> {
                    link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
                    return !acknowledged.isEmpty();
                });
            }
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theOldOneRunsUntilTheProgramOfTheNextIsReady() throws Exception {
        try (var link = link()) {
            link.begin(acknowledged::add);
            link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
            // Reading a named pipe blocks, as on a stalled disk.
            var program = process.agent().resolve("watchdog");
            Files.delete(program);
            assertThat(new ProcessBuilder("mkfifo", program.toString()).start().waitFor())
                    .isZero();

            // After another agent's order it hangs up at the next, as one of 0.5.0 does at an order that it cannot
            // read.
            long old;
            try (var other = new WatchdogConnection(SocketChannel.open(UnixDomainSocketAddress.of(process.socket())))) {
                old = other.greeting().orElseThrow().processId();
                other.send(new WatchdogConnection.Order(
                        1, new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))), Optional.empty()));
                assertThat(other.order()).isPresent();
            }
            link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
            try (var _ = Files.newOutputStream(program)) {
                assertThat(Processes.isAlive(old)).isTrue();
                acknowledged.clear();
            }

            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
            assertThat(Processes.isAlive(old)).isFalse();
        }
    }

    @Test
    void doesNotGuardWhatItWasToldToLeaveAlone() {
        try (var link = link()) {
            link.begin(acknowledged::add);
            link.update(new WatchdogDeadline.Armed(in(Duration.ofMinutes(1))));
            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
            link.update(new WatchdogDeadline.Disarmed());
            acknowledged.clear();
            Eventually.within(LIMIT, () -> deadman().orElseThrow().deadline() instanceof WatchdogDeadline.Disarmed);
            assertThat(acknowledged).isEmpty();
        }
    }

    @Test
    void endsWithTheLastAgentWhenThereIsNothingToGuard() {
        try (var link = link()) {
            link.begin(acknowledged::add);
            Eventually.within(LIMIT, () -> deadman().isPresent());
        }
        Eventually.within(LIMIT, () -> deadman().isEmpty());
    }

    @Test
    void endsAfterTheDeadlineWhenNobodyIsLeftToKill() {
        try (var link = link()) {
            link.begin(acknowledged::add);
            link.update(new WatchdogDeadline.Armed(in(Duration.ofMillis(300))));
            Eventually.within(LIMIT, () -> !acknowledged.isEmpty());
        }
        Eventually.within(LIMIT, () -> deadman().isEmpty());
    }
}
