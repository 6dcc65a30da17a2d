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
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The native watchdog process and the one in a JVM behave alike. Shells stand in for PostgreSQL, which {@link io.matriarch.agent.deadman.WatchdogIT} has. */
@Timeout(120)
class WatchdogProgramTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long HOUR = Duration.ofHours(1).toNanos();

    enum Program {
        NATIVE,
        JVM
    }

    private final Path agent;
    private final Path data;
    private final WatchdogProcess watchdog;
    private final List<Process> started = new ArrayList<>();

    WatchdogProgramTest(@TempDir Path home) throws IOException {
        agent = Files.createDirectory(home.resolve("agent"));
        data = Files.createDirectory(home.resolve("volume")).toRealPath();
        watchdog = new WatchdogProcess(
                agent.resolve("deadman.sock"), Files.createSymbolicLink(home.resolve("data"), data), agent);
    }

    @AfterEach
    void end() {
        watchdog.killAll(new Waiting(Ticker.system(), Pause.real()));
        Processes.in(data).forEach(left -> ProcessHandle.of(left.pid()).ifPresent(ProcessHandle::destroyForcibly));
        started.forEach(Process::destroyForcibly);
    }

    @ParameterizedTest
    @EnumSource
    void killsEveryProcessInTheDataDirectoryAfterTheDeadlineAndNoOther(Program program) throws IOException {
        var server = shell(data, "trap '' QUIT; sleep 300 & sleep 300 & wait");
        var neighbor = shell(agent, "exec sleep 300");
        Eventually.within(LIMIT, () -> Processes.in(data).size() == 3);
        start(program);
        long deadline;
        try (var wire = connect()) {
            deadline = System.nanoTime() + Duration.ofMillis(300).toNanos();
            order(wire, 1, new WatchdogDeadline.Armed(deadline));
        }

        Eventually.within(LIMIT, () -> !server.isAlive());
        assertThat(System.nanoTime() - deadline).isPositive();
        Eventually.within(LIMIT, () -> Processes.in(data).isEmpty() && !Files.exists(watchdog.socket()));
        assertThat(neighbor.isAlive()).isTrue();
        assertThat(agent.resolve("deadman.log")).content().contains("killed PostgreSQL");
    }

    @ParameterizedTest
    @EnumSource
    void killsAStoppedServerAndOneThatStartsAfterTheDeadline(Program program) throws IOException {
        var stopped = shell(data, "exec sleep 300");
        AgentProcesses.Agent.signal(stopped.pid(), "STOP");
        start(program);
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Armed(System.nanoTime()));
            Eventually.within(LIMIT, () -> !stopped.isAlive());

            var late = shell(data, "exec sleep 300");
            Eventually.within(LIMIT, () -> !late.isAlive());
        }
    }

    @ParameterizedTest
    @EnumSource
    void takesNoOrderFromAnAgentThatWasReplaced(Program program) throws IOException {
        start(program);
        var guard = new WatchdogDeadline.Armed(
                System.nanoTime() + Duration.ofHours(1).toNanos());
        try (var old = connect();
                var next = connect()) {
            order(next, 1, guard);
            old.send(new WatchdogConnection.Order(7, new WatchdogDeadline.Disarmed(), Optional.empty()));

            assertThat(old.order()).isEmpty();
            assertThat(watchdogDeadline()).isEqualTo(guard);
        }
    }

    @ParameterizedTest
    @EnumSource
    void keepsItsDeadlineWhenItIsSentNonsense(Program program) throws IOException {
        start(program);
        var guard = new WatchdogDeadline.Armed(
                System.nanoTime() + Duration.ofHours(1).toNanos());
        try (var wire = connect()) {
            order(wire, 1, guard);
        }
        for (var line : List.of(
                "",
                "rest",
                "2 guard",
                "2 guard 1x",
                "2 rest frozen ",
                "2 rest frozen 1x",
                "2 guard 99999999999999999999",
                "9".repeat(150))) {
            try (var channel = open();
                    var wire = new WatchdogConnection(channel)) {
                assertThat(wire.greeting()).isPresent();
                channel.write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII)));
                assertThat(isAcknowledged(wire)).as(line).isFalse();
            }
            assertThat(watchdogDeadline()).isEqualTo(guard);
        }
    }

    @ParameterizedTest
    @EnumSource
    void freezesAtTheDeadlineThawsOnlyForALaterOneAndKillsInTheEnd(Program program) throws IOException {
        var server = shell(data, "sleep 300 & sleep 300 & wait");
        Eventually.within(LIMIT, () -> Processes.in(data).size() == 3);
        start(program);
        long deadline;
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Armed(System.nanoTime(), HOUR));
            Eventually.within(LIMIT, () -> stopped() == 3);
            order(wire, 2, new WatchdogDeadline.Armed(System.nanoTime(), HOUR));
            order(wire, 3, new WatchdogDeadline.Armed(System.nanoTime(), HOUR));
            assertThat(stopped()).isEqualTo(3);

            order(wire, 4, new WatchdogDeadline.Armed(System.nanoTime() + HOUR, HOUR));
            Eventually.within(LIMIT, () -> stopped() == 0);
            assertThat(Processes.in(data)).hasSize(3);

            deadline = System.nanoTime();
            order(
                    wire,
                    5,
                    new WatchdogDeadline.Armed(deadline, Duration.ofSeconds(1).toNanos()));
        }
        Eventually.within(LIMIT, () -> !server.isAlive());
        assertThat(Duration.ofNanos(System.nanoTime() - deadline)).isGreaterThan(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @EnumSource
    void killsAFrozenServerThatAnotherProgramContinues(Program program) throws IOException {
        var server = shell(data, "cp /bin/sh postgres && exec ./postgres -c 'read line'");
        Eventually.within(
                LIMIT,
                () -> Processes.alive(server.pid()).orElseThrow().command().equals("postgres"));
        start(program);
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Armed(System.nanoTime(), HOUR));
            Eventually.within(LIMIT, () -> stopped() == 1);
            // Until two scans have found it stopped, the watchdog would only stop it again.
            var scanned = System.nanoTime() + Duration.ofSeconds(2).toNanos();
            Eventually.within(LIMIT, () -> System.nanoTime() - scanned > 0);
            assertThat(server.isAlive()).isTrue();

            AgentProcesses.Agent.signal(server.pid(), "CONT");

            Eventually.within(LIMIT, () -> !server.isAlive());
        }
    }

    @ParameterizedTest
    @EnumSource
    void continuesNoServerThatItHasNotFrozen(Program program) throws IOException {
        AgentProcesses.Agent.signal(shell(data, "exec sleep 300").pid(), "STOP");
        Eventually.within(LIMIT, () -> stopped() == 1);
        start(program);
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Armed(System.nanoTime() + HOUR, HOUR));
            order(wire, 2, new WatchdogDeadline.Disarmed());
        }
        Eventually.within(LIMIT, () -> !Files.exists(watchdog.socket()));
        assertThat(stopped()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource
    void anEarlyFreezeEndsByOrderOrWithoutAnAgentAndKillsNothing(Program program) throws IOException {
        shell(data, "sleep 300 & sleep 300 & wait");
        Eventually.within(LIMIT, () -> Processes.in(data).size() == 3);
        start(program);
        long end;
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Disarmed(), System.nanoTime() + HOUR);
            Eventually.within(LIMIT, () -> stopped() == 3);
            assertThat(watchdogDeadline()).isEqualTo(new WatchdogDeadline.Disarmed());
            order(wire, 2, new WatchdogDeadline.Disarmed(), System.nanoTime());
            Eventually.within(LIMIT, () -> stopped() == 0);

            order(wire, 3, new WatchdogDeadline.Disarmed(), System.nanoTime() + HOUR);
            Eventually.within(LIMIT, () -> stopped() == 3);
            end = System.nanoTime() + Duration.ofSeconds(1).toNanos();
            order(wire, 4, new WatchdogDeadline.Disarmed(), end);
        }
        Eventually.within(LIMIT, () -> stopped() == 0);
        assertThat(System.nanoTime() - end).isPositive();
        Eventually.within(LIMIT, () -> !Files.exists(watchdog.socket()));
        assertThat(Processes.in(data)).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource
    void enforcesADeadlineThatArrivesWhileItThaws(Program program) throws IOException {
        var server = shell(data, "exec sleep 300");
        start(program);
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Disarmed(), System.nanoTime() + HOUR);
            Eventually.within(LIMIT, () -> stopped() == 1);
            order(wire, 2, new WatchdogDeadline.Disarmed(), System.nanoTime());
            LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
            order(wire, 3, new WatchdogDeadline.Armed(System.nanoTime()));

            Eventually.within(LIMIT, () -> !server.isAlive());
        }
    }

    @ParameterizedTest
    @EnumSource
    void anEarlyFreezePutsOffNoDeadline(Program program) throws IOException {
        var server = shell(data, "exec sleep 300");
        start(program);
        try (var wire = connect()) {
            var deadline = System.nanoTime() + Duration.ofMillis(300).toNanos();
            order(wire, 1, new WatchdogDeadline.Armed(deadline), System.nanoTime() + HOUR);
            Eventually.within(LIMIT, () -> !server.isAlive());
        }
    }

    @ParameterizedTest
    @EnumSource
    void endsTheEarlyFreezeOfALostWatchdog(Program program) throws IOException {
        AgentProcesses.Agent.signal(shell(data, "exec sleep 300").pid(), "STOP");
        Eventually.within(LIMIT, () -> stopped() == 1);
        start(program);
        try (var wire = connect()) {
            order(wire, 1, new WatchdogDeadline.Disarmed(), System.nanoTime());
            Eventually.within(LIMIT, () -> stopped() == 0);
        }
        assertThat(Processes.in(data)).hasSize(1);
    }

    private long stopped() {
        return Processes.in(data).stream().filter(Processes.Stat::isStopped).count();
    }

    @Test
    void aDamagedProgramIsReplacedBeforeItIsRun() throws IOException {
        var program = Path.of(WatchdogProgram.command(agent).getFirst());
        assertThat(program).hasParent(agent);
        var sound = Files.readAllBytes(program);
        Files.write(program, new byte[sound.length]);

        assertThat(WatchdogProgram.command(agent)).first().isEqualTo(program.toString());
        assertThat(program).hasBinaryContent(sound);
    }

    @Test
    void aScanThatRunsOutOfMemoryIsRepeated() throws Exception {
        Files.writeString(agent.resolve("fail.c"), """
                #include <errno.h>
                #include <sys/syscall.h>
                #include <unistd.h>
                ssize_t readlinkat(int at, const char *link, char *to, size_t size) {
                    static int calls;
                    errno = ENOMEM;
                    return calls++ < 50000 ? -1 : syscall(SYS_readlinkat, at, link, to, size);
                }
                """);
        assertThat(new ProcessBuilder("gcc", "-shared", "-fPIC", "-o", "fail.so", "fail.c")
                        .directory(agent.toFile())
                        .start()
                        .waitFor())
                .isZero();
        var server = shell(data, "exec sleep 300");
        var command = new ArrayList<>(WatchdogProgram.command(agent));
        command.addAll(List.of(
                watchdog.socket().toString(), data.toString(), new WatchdogDeadline.Armed(System.nanoTime()).line()));
        var failing = new ProcessBuilder(command);
        failing.environment().put("LD_PRELOAD", agent.resolve("fail.so").toString());
        started.add(failing.start());

        Eventually.within(LIMIT, () -> !server.isAlive());
    }

    private void start(Program program) throws IOException {
        if (program == Program.JVM) {
            // The native one cannot be installed over this.
            Files.createDirectories(agent.resolve("watchdog/obstacle"));
        }
        assertThat(WatchdogProgram.command(agent).getFirst()).endsWith(program == Program.JVM ? "/java" : "/watchdog");
        // With a deadline, so that it does not exit between two connections.
        watchdog.start(
                watchdog.program(),
                new WatchdogDeadline.Armed(
                                System.nanoTime() + Duration.ofHours(2).toNanos())
                        .line());
        Eventually.within(LIMIT, () -> {
            try (var _ = connect()) {
                return true;
            } catch (IOException notYet) {
                return false;
            }
        });
    }

    /** In a session of its own, because a process with a terminal is spared. */
    private Process shell(Path directory, String script) throws IOException {
        var shell = new ProcessBuilder("setsid", "sh", "-c", script)
                .directory(directory.toFile())
                .start();
        started.add(shell);
        Eventually.within(
                LIMIT,
                () -> Processes.alive(shell.pid())
                        .filter(stat -> stat.command().equals("setsid"))
                        .isEmpty());
        return shell;
    }

    private SocketChannel open() throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(watchdog.socket()));
    }

    private WatchdogConnection connect() throws IOException {
        var wire = new WatchdogConnection(open());
        assertThat(wire.greeting()).isPresent();
        return wire;
    }

    private WatchdogDeadline watchdogDeadline() throws IOException {
        try (var wire = new WatchdogConnection(open())) {
            return wire.greeting().orElseThrow().deadline();
        }
    }

    private static void order(WatchdogConnection wire, long number, WatchdogDeadline watchdogDeadline)
            throws IOException {
        order(wire, new WatchdogConnection.Order(number, watchdogDeadline, Optional.empty()));
    }

    private static void order(WatchdogConnection wire, long number, WatchdogDeadline watchdogDeadline, long frozenUntil)
            throws IOException {
        order(wire, new WatchdogConnection.Order(number, watchdogDeadline, Optional.of(frozenUntil)));
    }

    private static void order(WatchdogConnection wire, WatchdogConnection.Order order) throws IOException {
        wire.send(order);
        assertThat(wire.order())
                .contains(new WatchdogConnection.Order(order.number(), order.deadline(), Optional.empty()));
    }

    private static boolean isAcknowledged(WatchdogConnection wire) {
        try {
            return wire.order().isPresent();
        } catch (IOException reset) {
            return false;
        }
    }
}
