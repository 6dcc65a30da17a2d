package io.matriarch.simulator.postgres;

import io.matriarch.agent.server.FallbackReports;
import io.matriarch.protocol.id.Lsn;
import io.matriarch.protocol.id.Timeline;
import io.matriarch.protocol.report.PostgresReport;
import io.matriarch.protocol.report.PostgresReport.ServerRole;
import io.matriarch.protocol.report.PostgresReport.ServerState;
import io.matriarch.protocol.report.PostgresReport.Upstream;
import io.matriarch.protocol.report.ResourceHeadroom;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The agent's health check: what it would read from processes, files and SQL within its timeout. */
final class HealthCheck {

    static final long TIMEOUT_NANOS = 1_000_000_000L;
    /** The duration of a check that only confirms that no process runs. */
    private static final long NO_PROCESS_CHECK_NANOS = 2_000_000L;

    private static final Upstream NO_RECEIVER =
            new Upstream(Optional.empty(), false, Optional.empty(), Optional.empty());

    private static final PostgresReport.Replay WAITING_FOR_WAL =
            new PostgresReport.Replay(false, Optional.empty(), Optional.of(PostgresReport.Startup.WAITING_FOR_WAL));
    private static final ResourceHeadroom AMPLE = withFreeSpace(500L << 30);
    private static final ResourceHeadroom SCARCE = withFreeSpace(500L << 20);
    private static final ResourceHeadroom FULL = withFreeSpace(0);

    private final AgentSide agent;

    HealthCheck(AgentSide agent) {
        this.agent = agent;
    }

    void run(long takesNanos, long spentNanos, Consumer<PostgresReport> done) {
        if (spentNanos < takesNanos) {
            agent.after(takesNanos - spentNanos, () -> see(takesNanos, done));
        } else {
            see(takesNanos, done);
        }
    }

    private void see(long spentNanos, Consumer<PostgresReport> done) {
        var activity = agent.activity;
        if (activity != null) {
            done.accept(PostgresReport.of(activity));
        } else if (agent.server.isRunning() && agent.server.isHung()) {
            agent.after(TIMEOUT_NANOS - spentNanos, () -> answerLate(done));
        } else {
            answerLate(done);
        }
    }

    /** Reports once the server has answered or timed out. */
    private void answerLate(Consumer<PostgresReport> done) {
        var server = agent.server;
        if (!server.isRunning()) {
            inspectDisk(done);
        } else if (server.isHung()) {
            done.accept(silent("timed out"));
        } else {
            switch (server.phase()) {
                case DOWN -> inspectDisk(done);
                case STARTING -> done.accept(of(ServerState.STARTING, Optional.empty()));
                case STOPPING -> done.accept(of(ServerState.STOPPING, Optional.empty()));
                case RUNNING ->
                    done.accept(
                            server.isExhausted()
                                    ? silent("sorry, too many clients already (53300)")
                                            .withSupplies(ResourceHeadroom.NO_CONNECTION_LEFT)
                                    : running());
            }
        }
    }

    private void inspectDisk(Consumer<PostgresReport> done) {
        var machine = agent.machine;
        var mustSearch = !agent.endKnown && agent.disk.data() != null && !agent.server.lingers();
        var takes = mustSearch ? machine.draw(machine.calibration.walEnd()) : NO_PROCESS_CHECK_NANOS;
        agent.after(Math.min(takes, TIMEOUT_NANOS), () -> done.accept(ended(takes <= TIMEOUT_NANOS)));
    }

    private PostgresReport ended(boolean found) {
        var server = agent.server;
        if (server.lingers()) {
            return report(
                    ServerState.UNKNOWN,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.of("processes are still running without a postmaster"));
        }
        if (server.isRunning()) {
            return of(ServerState.STARTING, Optional.empty());
        }
        var data = agent.disk.data();
        agent.endKnown |= found;
        return FallbackReports.exited(
                        agent.disk.inspect(false),
                        agent.endedOnPurpose,
                        data != null && found && !data.hasLostItsEnd()
                                ? Optional.of(new Lsn(data.written))
                                : Optional.empty())
                .withSupplies(supplies());
    }

    private static ResourceHeadroom withFreeSpace(long bytes) {
        var disk = Optional.of(new ResourceHeadroom.Disk(bytes, 1L << 40));
        return ResourceHeadroom.UNKNOWN.withDisks(disk, disk);
    }

    private ResourceHeadroom supplies() {
        if (agent.machine.cannotCreateFiles()) {
            return FULL;
        }
        return agent.machine.isLowOnSpace() ? SCARCE : AMPLE;
    }

    private PostgresReport silent(String problem) {
        return agent.answered
                ? of(ServerState.UNKNOWN, Optional.of(problem))
                : of(ServerState.STARTING, Optional.empty());
    }

    private PostgresReport of(ServerState state, Optional<String> failure) {
        var data = agent.server.data();
        return data.standby
                ? report(state, Optional.of(ServerRole.STANDBY), Optional.empty(), failure)
                : report(state, Optional.of(ServerRole.PRIMARY), Optional.of(data.branch.timeline), failure);
    }

    private static PostgresReport report(
            ServerState state, Optional<ServerRole> role, Optional<Timeline> timeline, Optional<String> failure) {
        return new PostgresReport(
                state,
                role,
                Optional.empty(),
                timeline,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                Optional.empty(),
                failure);
    }

    private PostgresReport running() {
        agent.answered = true;
        var server = agent.server;
        server.settle();
        var data = server.data();
        var standby = !server.isPrimary();
        if (!standby || !data.hasLostItsEnd()) {
            data.faults.mark = data.flushed;
        }
        var waits = server.isStuck() || (data.hasLostItsEnd() && !server.replay.isPaused());
        return new PostgresReport(
                ServerState.RUNNING,
                Optional.of(standby ? ServerRole.STANDBY : ServerRole.PRIMARY),
                Optional.of(data.system),
                Optional.of(data.branch.timeline),
                data.hasLostItsEnd() ? Optional.empty() : Optional.of(new Lsn(data.flushed)),
                standby ? Optional.of(new Lsn(server.replayed())) : Optional.empty(),
                standby ? Optional.of(upstream()) : Optional.empty(),
                server.senders.links(),
                Optional.of(data.version()),
                Optional.empty(),
                supplies(),
                Optional.of(agent.contents.addTo(server.parameterReport(), standby)),
                waits ? Optional.of(WAITING_FOR_WAL) : Optional.empty(),
                Optional.empty());
    }

    private Upstream upstream() {
        var receiver = agent.server.receiver;
        var stream = receiver.stream();
        return stream == null
                ? NO_RECEIVER
                : new Upstream(
                        receiver.upstream().map(target -> target.address()),
                        true,
                        Optional.of(stream.silence()),
                        Optional.of(new Lsn(agent.server.data().flushed)));
    }
}
