package io.matriarch.agent.deadman;

import static io.matriarch.agent.state.AgentProcesses.EXPIRING;
import static io.matriarch.agent.state.AgentProcesses.LASTING;
import static io.matriarch.agent.state.AgentProcesses.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.matriarch.agent.state.AgentProcesses;
import io.matriarch.agent.state.AgentProcesses.Agent;
import io.matriarch.agent.state.AgentWorld;
import io.matriarch.agent.system.Processes;
import io.matriarch.agent.system.StoppedProcesses;
import io.matriarch.core.testing.Eventually;
import io.matriarch.etcd.testing.TestEtcd;
import io.matriarch.protocol.agent.ToAgent;
import io.matriarch.protocol.id.Epoch;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real primary whose agent fails in every way; the watchdog's own clock says when it has to be fenced. */
class WatchdogIT {

    /** What the margin of a lease has room for. */
    private static final Duration LATE = Duration.ofMillis(500);

    private final TestEtcd etcd = TestEtcd.single();
    private AgentProcesses agents;

    WatchdogIT() throws IOException {
        agents = AgentProcesses.of(1, etcd.endpoints(), LASTING);
    }

    private void useExpiringLease() throws IOException {
        agents.close();
        agents = AgentProcesses.of(1, etcd.endpoints(), EXPIRING);
    }

    @AfterEach
    void end() {
        agents.close();
        etcd.close();
    }

    private Agent leader() throws Exception {
        var agent = agents.get(1).start();
        agent.channel().say(new ToAgent.Assign(AgentWorld.bootstrap(1)));
        awaitLead(agent);
        return agent;
    }

    private static void awaitLead(Agent agent) throws InterruptedException {
        agent.channel()
                .awaitReport(
                        LIMIT,
                        report -> report.postgres().isWritable()
                                && report.heldEpoch().isPresent()
                                && report.activity().isEmpty());
    }

    private static Optional<WatchdogConnection.Greeting> deadman(Agent agent) {
        var socket = UnixDomainSocketAddress.of(agent.home().resolve("agent/deadman.sock"));
        try (var wire = new WatchdogConnection(SocketChannel.open(socket))) {
            return wire.greeting();
        } catch (IOException nobody) {
            return Optional.empty();
        }
    }

    /** Gives the watchdog a near deadline, in place of the agent that was killed. */
    private static void assertDiesAtANewDeadline(Agent agent) throws IOException {
        var processes = server(agent);
        var postmaster = ProcessHandle.of(agent.postmaster()).orElseThrow();
        var socket = UnixDomainSocketAddress.of(agent.home().resolve("agent/deadman.sock"));
        long deadline;
        try (var wire = new WatchdogConnection(SocketChannel.open(socket))) {
            assertThat(wire.greeting().orElseThrow().deadline()).isInstanceOf(WatchdogDeadline.Armed.class);
            deadline = System.nanoTime() + Duration.ofSeconds(2).toNanos();
            wire.send(new WatchdogConnection.Order(1, new WatchdogDeadline.Armed(deadline), Optional.empty()));
            assertThat(wire.order()).isPresent();
        }
        assertDiesAt(deadline, agent, postmaster, processes);
    }

    private static boolean isGone(long process) {
        return !Processes.isAlive(process);
    }

    private static List<ProcessHandle> server(Agent agent) {
        var data = agent.home().resolve("data");
        return ProcessHandle.allProcesses()
                .filter(process -> worksIn(process, data))
                .toList();
    }

    private static boolean worksIn(ProcessHandle process, Path data) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                    .equals(data);
        } catch (IOException gone) {
            return false;
        }
    }

    /** Reads the clock before it looks, so that a pause of this thread cannot count against the watchdog. */
    private static void assertFreezesAtTheDeadline(Agent agent) {
        var deadline = agent.writeDeadline();
        Eventually.within(LIMIT, () -> {
            var overdue = Duration.ofNanos(System.nanoTime() - deadline);
            var runs = Processes.in(agent.home().resolve("data")).stream().anyMatch(StoppedProcesses::mayRun);
            if (runs) {
                assertThat(overdue).as("still running after the deadline").isLessThan(LATE);
            }
            return !runs;
        });
        assertThat(System.nanoTime()).as("not before").isGreaterThan(deadline);
        assertThat(server(agent)).hasSizeGreaterThan(3);
    }

    private static void assertDiesAt(
            long deadline, Agent agent, ProcessHandle postmaster, List<ProcessHandle> processes) {
        assertThat(processes).hasSizeGreaterThan(3);
        var data = agent.home().resolve("data");
        awaitExit(List.of(postmaster), data, deadline);
        assertThat(System.nanoTime()).as("not before").isGreaterThan(deadline);
        awaitExit(processes, data, deadline);
        assertThat(server(agent)).isEmpty();
    }

    /** Reads the clock before it looks, so that a pause of this thread cannot count against the watchdog. */
    private static void awaitExit(List<ProcessHandle> processes, Path data, long deadline) {
        Eventually.within(LIMIT, () -> {
            var overdue = Duration.ofNanos(System.nanoTime() - deadline);
            var running = processes.stream().anyMatch(process -> worksIn(process, data));
            if (running) {
                assertThat(overdue).as("still running after the deadline").isLessThan(LATE);
            }
            return !running;
        });
    }

    @Test
    void freezesPostgresAtTheDeadlineUntilTheNextAgentHasTheKey() throws Exception {
        useExpiringLease();
        agents.get(1).prepareSpare();
        var agent = leader();
        var postmaster = agent.postmaster();
        agent.killAgent();
        assertThat(agent.accepts("CREATE TABLE t (i int)")).as("not before").isTrue();
        assertFreezesAtTheDeadline(agent);

        agent.resumeInSpare();
        awaitLead(agent);
        assertThat(agent.accepts("INSERT INTO t VALUES (1)")).isTrue();
        assertThat(agent.postmaster()).isEqualTo(postmaster);
    }

    @Test
    void freezesPostgresAtTheDeadlineWhenTheAgentIsFrozen() throws Exception {
        useExpiringLease();
        var agent = leader();
        agent.freezeAgent();
        assertFreezesAtTheDeadline(agent);
    }

    @Test
    void killsAPostmasterThatStandsStill() throws Exception {
        var agent = leader();
        server(agent).forEach(process -> Agent.signal(process.pid(), "STOP"));
        agent.killAgent();
        assertDiesAtANewDeadline(agent);
        Eventually.within(LIMIT, () -> deadman(agent).isEmpty());
    }

    @Test
    void leavesPostgresToAnAgentThatIsBackInTime() throws Exception {
        useExpiringLease();
        agents.get(1).prepareSpare();
        var agent = leader();
        var postmaster = agent.postmaster();
        var before = deadman(agent).orElseThrow().processId();
        agent.killAgent();
        var deadline = agent.writeDeadline();
        agent.resumeInSpare();
        awaitLead(agent);
        Eventually.within(LIMIT, () -> System.nanoTime() - deadline > LATE.toNanos());
        assertThat(agent.postmaster()).isEqualTo(postmaster);
        assertThat(agent.accepts("CREATE TABLE t (i int)")).isTrue();
        assertThat(deadman(agent).orElseThrow().processId()).isEqualTo(before);
    }

    @Test
    void isReplacedWhenItIsKilledOrFrozen() throws Exception {
        var agent = leader();
        var postmaster = agent.postmaster();
        for (var signal : List.of("KILL", "STOP")) {
            var before = deadman(agent).orElseThrow().processId();
            Agent.signal(before, signal);
            Eventually.within(LIMIT, () -> isGone(before));
            Eventually.within(
                    LIMIT,
                    () -> deadman(agent)
                            .filter(other -> other.deadline() instanceof WatchdogDeadline.Armed)
                            .isPresent());
            var inherited = agent.writeDeadline();
            Eventually.within(LIMIT, () -> agent.writeDeadline() > inherited);
        }
        assertThat(agent.postmaster()).isEqualTo(postmaster);
        agent.killAgent();
        assertDiesAtANewDeadline(agent);
    }

    @Test
    void restsWhenNothingMayWriteAndEndsWithItsAgent() throws Exception {
        var agent = leader();
        agent.channel().say(new ToAgent.Assign(new io.matriarch.protocol.agent.Assignment.Rest(new Epoch(1))));
        Eventually.within(
                LIMIT,
                () -> deadman(agent)
                        .filter(there -> there.deadline() instanceof WatchdogDeadline.Disarmed)
                        .isPresent());
        var deadman = deadman(agent).orElseThrow().processId();
        agent.killAgent();
        Eventually.within(LIMIT, () -> isGone(deadman));
    }
}
